package controllers

import (
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// render is desired.Render with a cache, because most reconciles are triggered by a report and
// change no template. If the inputs are the same as before, render returns only the template's
// metadata, which is all that a plan needs.
func (r *TauDaemonReconciler) render(td *v1alpha1.TauDaemon, o *plan.Observed) (*desired.Agent, error) {
	m := &o.Memory
	if m.RenderedFrom == r.renderInputs(o) && o.Applied != nil {
		return &desired.Agent{Template: new(m.Rendered)}, nil
	}
	return desired.Render(td, r.Settings, m.Files.Specs.Set, m.Files.Script)
}

func (r *TauDaemonReconciler) renderInputs(o *plan.Observed) uint64 {
	td := o.TauDaemon
	folder := desired.LedgerFolder(td) // It also depends on the status.
	return plan.HashJSON([]any{td.Generation, folder, o.LostLive(), o.StuckSwitch, o.Memory.Files.Script, r.Settings})
}

// rememberRendered caches the template's outline. It skips agents with user-supplied specs, because
// their proof changes the template.
func (r *TauDaemonReconciler) rememberRendered(o *plan.Observed) {
	if o.Wanted != nil && o.TauDaemon.Spec.Engine.Specs == nil {
		o.Memory.Rendered = *o.Wanted.Template.Metadata()
		o.Memory.RenderedFrom = r.renderInputs(o)
	}
}

// completeWanted renders the rest of o.Wanted, if that is an outline.
func (r *TauDaemonReconciler) completeWanted(o *plan.Observed) error {
	if o.Wanted == nil || !o.Wanted.IsOutline() {
		return nil
	}
	td := toRender(o)
	whole, err := desired.Render(td, r.Settings, o.Memory.Files.Specs.Set, o.Memory.Files.Script)
	if err == nil && o.Wanted.Template.Proven {
		err = whole.Template.MarkProven(whole.ProofRequest(&td.Spec).Digest())
	}
	if err != nil {
		return err
	}
	*o.Wanted.Template = *whole.Template // the plan points to it
	whole.Template = o.Wanted.Template
	o.Wanted = whole
	return nil
}

// toRender returns the resource as its pod must run it.
func toRender(o *plan.Observed) *v1alpha1.TauDaemon {
	if !o.LostLive() && !o.StuckSwitch {
		return o.TauDaemon
	}
	td := o.TauDaemon.DeepCopy()
	td.Spec.Mode = v1alpha1.ModeLive
	td.Generation = -td.Generation // Otherwise the real spec would not count as an edit of this one.
	return td
}
