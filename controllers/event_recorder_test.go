package controllers

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	eventsv1 "k8s.io/api/events/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

func TestEventsOfAnAgentArriveInOrderAndHoldUpNoOtherAgent(t *testing.T) {
	builder := fake.NewClientBuilder().WithScheme(envtest.Scheme(t))
	synctest.Test(t, func(t *testing.T) {
		var mu sync.Mutex
		var arrived []string
		reachable := time.Now().Add(time.Second)
		create := func(_ context.Context, _ client.WithWatch, o client.Object, _ ...client.CreateOption) error {
			e := o.(*eventsv1.Event)
			switch {
			case e.Reason == "Bought" && time.Now().Before(reachable):
				return errors.New("connection refused")
			case e.Reason == "Invalid":
				return apierrors.NewBadRequest("invalid")
			}
			mu.Lock()
			defer mu.Unlock()
			arrived = append(arrived, e.Regarding.Name+" "+e.Reason)
			return nil
		}
		recorder := NewEventRecorder(builder.WithInterceptorFuncs(interceptor.Funcs{Create: create}).Build())
		record := func(name string, reasons ...string) {
			td := &v1alpha1.TauDaemon{ObjectMeta: metav1.ObjectMeta{Namespace: "a", Name: name, UID: types.UID(name)}}
			for _, reason := range reasons {
				recorder.Eventf(td, nil, "Normal", reason, "Trade", "text")
			}
		}
		record("eth", "Bought", "Invalid", "Sold", "Burned")
		record("btc", "Sold", "Sold") // A repetition is dropped.
		time.Sleep(2 * eventRetry)
		record("eth", "Paused")
		synctest.Wait()

		mu.Lock()
		defer mu.Unlock()
		want := []string{"btc Sold", "eth Bought", "eth Sold", "eth Burned", "eth Paused"}
		if diff := cmp.Diff(want, arrived); diff != "" {
			t.Errorf("(-want +got):\n%s", diff)
		}
	})
}
