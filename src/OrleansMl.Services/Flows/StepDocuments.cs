using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Origins;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Security;
using OrleansMl.Services.Work;
using static System.FormattableString;

namespace OrleansMl.Services.Flows;

/// <summary>Writes the document of a step that is due. In a backfill, it names the dataset versions that the run would have read at its time.</summary>
public sealed class StepDocuments(IGrainFactory grains, FlowSteps steps, TimeProvider time)
{
    /// <exception cref="InvalidInputException">A value is missing, or the data of a backfill's time does not exist.</exception>
    internal async Task<string> WriteAsync(
        FlowRunDocument run,
        FlowPlan plan,
        DueStep due,
        CancellationToken cancellationToken
    )
    {
        var document = due.Step.Document.With?.Write(due.Values.Find) ?? "{}";
        if (run.AsOf is null)
            return document;

        if (steps.DataOf(due.Step.Document.Do) is StepData.Learned)
            throw new InvalidInputException(
                $"The step type '{due.Step.Document.Do}' learns today's data, so it cannot be backfilled. To replay continuous training, use a backtest."
            );

        var read = steps
            .GetUses(due.Step.Document.Do, document)
            .Where(use => use is { Kind: ResourceKind.Dataset, Access: not ResourceAccess.Store })
            .Select(use => use.Name)
            .ToHashSet();
        Dictionary<string, string> pinned = [];
        foreach (
            var text in DatasetSpelling
                .List(document)
                .Where(text => read.Contains(text.Split('@')[0]))
        )
        {
            if (
                await PinAsync(DatasetReference.Parse(text), run, plan, due, cancellationToken) is
                { } version
            )
                pinned[text] = $"{version}";
        }

        return pinned.Count == 0
            ? document
            : DatasetSpelling.Replace(document, text => pinned.GetValueOrDefault(text, text));
    }

    /// <summary>Returns the version that replaces a reference; null if it stays.</summary>
    private async Task<DatasetVersionId?> PinAsync(
        DatasetReference reference,
        FlowRunDocument run,
        FlowPlan plan,
        DueStep due,
        CancellationToken cancellationToken
    )
    {
        var written = ListWritten(plan, due.Values, reference.Name).ToList();
        if (reference.Version is { } number)
        {
            if (!written.Exists(each => each.Id.Version == number && each.IsOfToday))
                return null;
        }
        else if (written.FindAll(each => !each.IsOfToday) is [_, ..] own)
            return own.MaxBy(each => each.Id.Version).Id;

        if (run.GetDatasetVersion() is { } trigger)
        {
            var id = DatasetVersionId.Parse(trigger, CultureInfo.InvariantCulture);
            return id.Name == reference.Name ? id : null;
        }

        var asOf = run.AsOf!.Value;
        var found = await GrainRetry.CallAsync(
            () => FindVersionAsync(reference.Name, asOf, cancellationToken),
            time,
            cancellationToken
        );

        // Code that gets the date selects its own rows, so it can also process a history that was imported later.
        return found is not null || (steps.RunsCode(due.Step.Document.Do) && UsesDate(due.Step))
            ? found
            : throw new InvalidInputException(
                Invariant(
                    $"The backfill needs dataset '{reference.Name}' as it was at {asOf:u}, but it had no version then, or that version may have been deleted. Backfill later times, backfill its versions with the option 'dataset', or name a version in the flow, as in {reference.Name}@1."
                )
            );
    }

    /// <summary>Returns the newest unblocked version at a time; null if there was none, or if a deleted one may have been newer.</summary>
    private async Task<DatasetVersionId?> FindVersionAsync(
        string name,
        DateTimeOffset at,
        CancellationToken cancellationToken
    )
    {
        var dataset = grains.GetGrain<IDatasetGrain>(name);
        if (await dataset.GetAsync(cancellationToken) is not { } snapshot)
            return null;

        // A binary search for the number of versions that existed.
        int[] versions = [.. snapshot.Versions.Order()];
        var count = 0;
        for (var end = versions.Length; count < end; )
        {
            var middle = (count + end) / 2;
            var manifest = await dataset.GetPublicVersionAsync(versions[middle], cancellationToken);
            if (manifest?.CreatedAt <= at)
                count = middle + 1;
            else
                end = middle;
        }

        if (count == 0 || (count < versions.Length && versions[count] > versions[count - 1] + 1))
            return null;

        var blocked = snapshot
            .Verdicts.Where(verdict => verdict.IsBlocked)
            .Select(verdict => verdict.Version);
        return versions[..count].Except(blocked).LastOrDefault() is > 0 and var version
            ? new DatasetVersionId(name, version)
            : null;
    }

    /// <summary>Lists the versions of a dataset that the run's finished steps wrote.</summary>
    private IEnumerable<(DatasetVersionId Id, bool IsOfToday)> ListWritten(
        FlowPlan plan,
        StepValues values,
        string name
    )
    {
        foreach (var step in plan.Steps)
        {
            var data = steps.DataOf(step.Document.Do);
            if (
                data is StepData.Fetched or StepData.Derived
                && values.Has(step.Name)
                && values.Find(step.Name) is { ValueKind: JsonValueKind.Object } result
                && result.TryGetProperty("dataset", out var dataset)
                && DatasetVersionId.TryParse($"{dataset}", CultureInfo.InvariantCulture, out var id)
                && id.Name == name
            )
                yield return (id, data is StepData.Fetched && !UsesDate(step));
        }
    }

    private static bool UsesDate(PlannedStep step) =>
        step.Document.With?.Names.Any(name => name is FlowPlan.Date or "due") == true;
}
