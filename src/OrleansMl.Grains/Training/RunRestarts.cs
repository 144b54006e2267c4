using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Versions;

namespace OrleansMl.Grains.Training;

/// <summary>Starts a run again whose defaults an upgrade has changed; see <see cref="DefaultsRevisions"/>.</summary>
internal static class RunRestarts
{
    private const string Note =
        "The run started from the beginning with the current default settings, because an upgrade changed them after it was submitted.";

    /// <summary>Returns a submitted spec with a revision of the defaults. An application that calls the grain itself names none.</summary>
    public static async Task<TrainingRunSpec> WithDefaultsAsync(
        this TrainingRunSpec spec,
        IClusterUpgrade? upgrade,
        CancellationToken cancellationToken
    ) =>
        DefaultsRevisions.IsKnown(spec.DefaultsRevision)
            ? spec
            : spec with
            {
                DefaultsRevision = await DefaultsRevisions.ChooseAsync(upgrade, cancellationToken),
            };

    /// <summary>Gives the run the defaults of a new one, and drops its checkpoints.</summary>
    public static async Task<TrainingRunState> RestartAsync(
        this TrainingRunState state,
        IClusterUpgrade? upgrade
    ) =>
        state.ContinueWith(
            await state.Spec!.WithDefaultsAsync(upgrade, CancellationToken.None) with
            {
                // The model's callers may have been written for the inputs that the run had until now.
                KeepsNumericIds =
                    state.Spec!.KeepsNumericIds
                    || state.Spec.DefaultsRevision < DefaultsRevisions.CountedVocabularies,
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

        var inputs = DataRequirements.Of(data.Source, data.Time, trained).Inputs;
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
