using OrleansMl.Contracts;
using OrleansMl.Core.Events;
using OrleansMl.Learners.Control;
using OrleansMl.Learners.Keys;
using OrleansMl.Learners.Ranges;
using OrleansMl.Services.Events;

namespace OrleansMl.Learners.Versions;

/// <summary>Decides whether a partition's keys can follow another version.</summary>
/// <param name="held">The version that they use now.</param>
internal sealed class VersionCheck(
    RangeProbe probe,
    RangeState state,
    LearnerBinding held,
    RangeServices services
)
{
    private const int RecentEvents = 20;
    private const int MinEvents = 10;

    public async Task<VersionObstacle?> FindObstacleAsync(
        int version,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var wanted = await LearnerBinding.CreateAsync(
                probe.Group.Learner!,
                version,
                services.Signatures,
                cancellationToken
            );
            return wanted.Model!.Output.Predicts(held.Model!.Output.Classes)
                ? await CheckRowsAsync(wanted, cancellationToken)
                : Stay(
                    version,
                    $"The keys were learned for {Describe(held)}, but that version predicts {Describe(wanted)}."
                );
        }
        catch (Exception error)
            when (error is InvalidInputException or NotFoundException or UnavailableException)
        {
            return Stay(version, error.Message);
        }
    }

    private static string Describe(LearnerBinding binding) =>
        binding.Model!.Output.Classes is [var negative, var positive]
            ? $"the classes '{negative}' and '{positive}'"
            : "a number";

    private static string? FindError(EventBatch.Item item, LearnerBinding binding) =>
        item.Error
        ?? (
            item.Row.Actual is null && item.Event.Position != RangeProbe.Generated
                ? $"The field '{binding.Reader.ActualField}' is missing."
                : null
        );

    private async Task<VersionObstacle?> CheckRowsAsync(
        LearnerBinding wanted,
        CancellationToken cancellationToken
    )
    {
        var version = wanted.Model!.Version.Version;
        var (rows, keys) = await probe.ReadAsync(RecentEvents, state, held, cancellationToken);
        var before = await EventBatch.ScoreRowsAsync(rows, held, services, cancellationToken);
        var after = await EventBatch.ScoreRowsAsync(rows, wanted, services, cancellationToken);
        var isOtherField =
            EventKeys.Fold(held.Reader.ActualField) != EventKeys.Fold(wanted.Reader.ActualField);
        string? obstacle = null;
        var compared = 0;
        foreach (var (old, now) in before.Zip(after))
        {
            var error = FindError(now, wanted);
            if (FindError(old, held) is not null)
            {
                // The publishers have moved on to the new version's fields.
                if (
                    error is null
                    && old.Event.Position >= probe.Position - 1
                    && old.Event.Position <= probe.Position
                )
                    return null;
                continue;
            }

            compared++;
            if (error is not null)
                obstacle = $"Its recent events do not fit that version. {error}";
            else if (state.History!.IsLog && now.Shared <= 0 && old.Shared > 0)
                return Stay(
                    version,
                    $"The keys multiply a positive prediction, but that version predicts {now.Shared:G3}. Train it with a Poisson or Tweedie loss, or set link: identity."
                );
            else if (isOtherField && old.Row.Actual != now.Row.Actual)
                return Stay(
                    version,
                    $"The keys were learned for '{held.Reader.ActualField}', but that version predicts '{wanted.Reader.ActualField}', which has other values."
                );
        }

        if (
            compared
            < Math.Min(
                MinEvents,
                keys.Values.Where(key => key.Samples.Count == 0).Sum(key => key.Events)
            )
        )
            obstacle ??=
                $"It needs {MinEvents} recent events in each partition to compare the versions.";
        if (obstacle is not null)
            return Stay(version, obstacle) with { Candidate = wanted };

        // The version would take an absent field for a missing value.
        var due = after
            .Where(item => item.Error is null && item.Event.Position <= probe.Position)
            .ToList();
        if (
            wanted.ListAdded(held) is [_, ..] added
            && due.Count > 0
            && !due.Exists(item => wanted.Model.HasAny(item.Event, added))
        )
            return Stay(version, $"Its recent events lack '{string.Join("', '", added)}'.") with
            {
                Candidate = wanted,
                Absent = added,
            };

        return
            compared == 0
            && wanted.AddsInputsTo(held)
            && await OthersStayAsync(version, cancellationToken)
            ? new(version, Reason: null, wanted)
            : null;
    }

    private async Task<bool> OthersStayAsync(int version, CancellationToken cancellationToken)
    {
        var ranges = await services.Store.ListRangesAsync(
            GroupLeases.IdOf(probe.Group),
            cancellationToken
        );
        if (
            ranges.Any(range =>
                range.Slot == 0
                && RangeState.Parse(range.State).History?.Current.Version.Version == version
            )
        )
            return false;

        var now = await services.Groups.GetAsync(GroupLeases.IdOf(probe.Group), cancellationToken);
        return now.Partitions.Any(each =>
            each.Partition != probe.Partition && each.Position + each.Lag > 0
        );
    }

    private VersionObstacle Stay(int version, string reason) =>
        new(
            version,
            $"The learner stays on {held.Model!.Version} instead of version {version}. {reason}"
        );
}
