using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Services.Features.Inputs;

namespace OrleansMl.Grains.Training;

/// <summary>Starts a run again whose defaults an upgrade has changed; see <see cref="DefaultsRevisions"/>.</summary>
internal static class RunRestarts
{
    private const string Note =
        "The run started from the beginning with the current default settings, because an upgrade changed them after it was submitted.";

    /// <summary>Gives the run the current defaults, and drops its checkpoints.</summary>
    public static TrainingRunState Restart(this TrainingRunState state) =>
        state.ContinueWith(
            state.Spec! with
            {
                DefaultsRevision = DefaultsRevisions.Current,
                // The model's callers may have been written for the inputs that the run had until now.
                KeepsNumericIds = true,
            }
        ) with
        {
            IsRestarted = true,
        };

    public static IEnumerable<string> ListRestartNotes(this TrainingRunState state) =>
        state.IsRestarted ? [Note] : [];

    /// <summary>Corrects the inputs that were recorded at submission, because the current defaults may infer others.</summary>
    public static TrainingRunState WithInputsOf(this TrainingRunState state, ModelSignature trained)
    {
        if (state is not { IsRestarted: true, Spec.Data: { } data })
            return state;

        var inputs = DataResolver.RequirementOf(data.Source, data.Time, trained).Inputs;
        var ignored = data
            .IgnoredColumns?.Union(data.Inputs.Select(input => input.Column))
            .Except(inputs.Select(input => input.Column))
            .ToList();
        return state with
        {
            Spec = state.Spec with
            {
                Data = data with { Inputs = inputs, IgnoredColumns = ignored },
            },
        };
    }
}
