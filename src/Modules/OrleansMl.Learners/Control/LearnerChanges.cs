using OrleansMl.Contracts;
using OrleansMl.Contracts.Effects;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Operations;
using OrleansMl.Learners.Keys;
using OrleansMl.Learners.Ranges;
using OrleansMl.Learners.Versions;
using OrleansMl.Services.Events;

namespace OrleansMl.Learners.Control;

/// <summary>Describes what a changed definition does to a learner's keys. Thread-safe.</summary>
internal sealed class LearnerChanges(
    KeyOwners owners,
    LearnerVersions versions,
    RangeServices services
)
{
    // A definition can be saved while no silo serves the learner.
    private static readonly TimeSpan CountWait = TimeSpan.FromSeconds(3);

    public async Task<ChangeEffect> DescribeAsync(
        ConsumerGroupSnapshot group,
        LearnerSpec spec,
        LearnerBinding binding,
        CancellationToken cancellationToken
    )
    {
        var count = await CountAsync(group, cancellationToken);
        var keys = count is null ? "keys" : Plurals.Count(count.Value, "key");
        var isKept = true;
        var restored = 0L;
        foreach (
            var range in await services.Store.ListRangesAsync(
                GroupLeases.IdOf(group),
                cancellationToken
            )
        )
        {
            var state = RangeState.Parse(range.State);
            var held = await services.TryBindAsync(spec, state.History?.Current, cancellationToken);
            if (RangeOpener.Fits(state, spec, held ?? binding))
                restored += state.KeysSetAside;
            else if (range.Slot == 0)
                isKept = false;
        }

        if (isKept)
        {
            var obstacle = binding.Model is { } model
                ? await versions.FindObstacleAsync(
                    group with
                    {
                        Learner = spec,
                    },
                    model.Version.Version,
                    cancellationToken
                )
                : null;
            return Effect(
                obstacle is null ? ChangeOutcomes.Follows : ChangeOutcomes.Stays,
                $"It keeps its {keys}. {obstacle}"
            );
        }

        var start =
            restored > 0
                ? $"It gets back the {Plurals.Count(restored, "key")} that it had with these fields, and catches up on the retained events."
                : $"It starts without keys, and learns '{binding.Reader.ActualField}' per '{spec.Online.PerKey}' from the retained events.";
        return count == 0
            ? Effect(ChangeOutcomes.Follows, start)
            : Effect(
                ChangeOutcomes.AtRisk,
                $"It sets aside its {keys}, learned for other fields or settings, until the earlier definition is saved again. {start}"
            );

        ChangeEffect Effect(string outcome, string message) =>
            new()
            {
                Dependent = $"learner '{group.Group}' of topic '{group.Topic}'",
                Outcome = outcome,
                Message = message.TrimEnd(),
            };
    }

    private async Task<long?> CountAsync(
        ConsumerGroupSnapshot group,
        CancellationToken cancellationToken
    )
    {
        var entry = new LearnerEntry(group, services.Time.GetTimestamp());
        try
        {
            var reports = await Task.WhenAll(
                    group.Partitions.Select(each =>
                        owners.ReportAsync(entry, each.Partition, top: 0, cancellationToken)
                    )
                )
                .WaitAsync(CountWait, services.Time, cancellationToken);
            return Array.Exists(reports, report => report.State is null)
                ? null
                : reports.Sum(report => report.Keys);
        }
        catch (Exception error) when (error is TimeoutException or UnavailableException)
        {
            return null;
        }
    }
}
