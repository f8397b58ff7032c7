package controllers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	eventsv1 "k8s.io/api/events/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/cache"
	"k8s.io/client-go/tools/events"
	"k8s.io/client-go/tools/record/util"
	"k8s.io/client-go/tools/reference"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// This file sends the operator's Events.

const (
	// eventTries and eventRetry are how often, and how far apart, an Event is sent to an API server
	// that does not respond. eventTimeout bounds each try.
	eventTries   = 12
	eventRetry   = 10 * time.Second
	eventTimeout = 30 * time.Second
	// maxQueuedEvents is how many Events of one object may wait. Later ones are dropped.
	maxQueuedEvents = 100
	// repeatAfter is how long an Event that only repeats the object's last one is dropped. A reconcile that
	// is retried would otherwise create a new Event each time.
	repeatAfter = 30 * time.Minute
)

// eventRecorder sends the Events of each object one after the other. client-go's recorder sends
// every Event concurrently, so kubectl events --watch could show a sale before its buy.
type eventRecorder struct {
	client   client.Client
	instance string
	// last has the reason, the action and the note of each object's latest Event, by its UID.
	last *cache.Expiring

	mu sync.Mutex
	// queues has the unsent Events of each object, oldest first. A queue exists exactly as long as
	// a goroutine drains it.
	queues map[types.UID][]*eventsv1.Event
}

// NewEventRecorder returns a recorder that creates the Events of each object in the order in which
// they were recorded. It never makes its caller wait. It drops an Event that only repeats the last one.
func NewEventRecorder(c client.Client) events.EventRecorder {
	host, _ := os.Hostname() // An Event is valid without the host's name.
	return &eventRecorder{
		client:   c,
		instance: FieldOwner + "-" + host,
		last:     cache.NewExpiring(),
		queues:   map[types.UID][]*eventsv1.Event{},
	}
}

// Eventf implements events.EventRecorder. It ignores the related object, which no caller sets.
func (r *eventRecorder) Eventf(regarding, _ runtime.Object, eventType, reason, action, note string, args ...any) {
	object, err := reference.GetReference(r.client.Scheme(), regarding)
	if err != nil {
		ctrl.Log.Error(err, "dropped an Event", "reason", reason)
		return
	}
	now := metav1.NowMicro()
	event := &eventsv1.Event{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: cmp.Or(object.Namespace, metav1.NamespaceDefault),
			Name:      util.GenerateEventName(object.Name, now.UnixNano()),
		},
		EventTime:           now,
		ReportingController: FieldOwner,
		ReportingInstance:   r.instance,
		Regarding:           *object,
		Type:                eventType,
		Reason:              reason,
		Action:              action,
		Note:                fmt.Sprintf(note, args...),
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	content := [3]string{reason, action, event.Note}
	if last, known := r.last.Get(object.UID); known && last == content {
		return
	}
	r.last.Set(object.UID, content, repeatAfter)
	queue, draining := r.queues[object.UID]
	if len(queue) >= maxQueuedEvents {
		logDropped(event, errors.New("too many Events wait for the API server"))
		return
	}
	r.queues[object.UID] = append(queue, event)
	if !draining {
		go r.drain(object.UID)
	}
}

// drain sends the Events of one object until none is left.
func (r *eventRecorder) drain(uid types.UID) {
	for event := r.next(uid); event != nil; event = r.next(uid) {
		if err := r.send(event); err != nil {
			logDropped(event, err)
		}
	}
}

// next takes the oldest Event from a queue. If the queue is empty, next deletes it and returns nil.
func (r *eventRecorder) next(uid types.UID) *eventsv1.Event {
	r.mu.Lock()
	defer r.mu.Unlock()
	queue := r.queues[uid]
	if len(queue) == 0 {
		delete(r.queues, uid)
		return nil
	}
	r.queues[uid] = queue[1:]
	return queue[0]
}

// send creates an Event. It tries again only if the API server has not responded.
func (r *eventRecorder) send(event *eventsv1.Event) error {
	for try := 1; ; try++ {
		ctx, cancel := context.WithTimeout(context.Background(), eventTimeout)
		// The cache holds no Events, so the client must not wait for this one: see ClientOptions.
		err := r.client.Create(ctx, event, client.DisableReadYourWritesConsistency)
		cancel()
		err = client.IgnoreAlreadyExists(err) // An earlier try may have arrived.
		rejected := errors.As(err, new(*apierrors.StatusError))
		if err == nil || rejected || try == eventTries {
			return err
		}
		time.Sleep(eventRetry)
	}
}

func logDropped(event *eventsv1.Event, err error) {
	ctrl.Log.Error(err, "dropped an Event", "namespace", event.Namespace, "name", event.Regarding.Name,
		"reason", event.Reason, "note", event.Note)
}
