using System.Text.Json;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Tracking.Evaluation;
using OrleansMl.Services.Erasure.Links;

namespace OrleansMl.Services.Erasure;

/// <summary>Erases events, evaluation records and the rows of the other database tables.</summary>
internal sealed class TableErasure(IDatabaseSearch database, IEvaluationDatasetStore evaluations)
{
    private const int RecordsPerPage = 200;

    public async Task EraseEventsAsync(RowTrace trace, CancellationToken cancellationToken)
    {
        var attempt = trace.Attempt;
        foreach (
            var topic in (await database.ListTopicsAsync(cancellationToken)).Where(attempt.Includes)
        )
        {
            var filter = new TopicFilter(trace, topic);
            var events = await database.FindEventsAsync(topic, filter, cancellationToken);
            filter.Report();
            if (events is null)
                continue;

            attempt.AddSource($"topic/{topic}");
            await attempt.EraseAsync(events.Place, () => events.Erase!(cancellationToken));
        }
    }

    public async Task EraseRecordsAsync(ErasureAttempt attempt, CancellationToken cancellationToken)
    {
        foreach (
            var dataset in await evaluations.ListAsync(
                attempt.Record.Project is { } project ? [project] : null,
                cancellationToken
            )
        )
            await EraseRecordsAsync(attempt, dataset, cancellationToken);
    }

    public async Task EraseRowsAsync(ErasureAttempt attempt, CancellationToken cancellationToken)
    {
        foreach (
            var finding in await database.FindRowsAsync(
                name => attempt.Includes(name) ? attempt.ValuesInQuotes(name) : null,
                cancellationToken
            )
        )
        {
            var (place, erase) = finding;
            if (finding.IsOtherMatch)
                attempt.ReportOtherMatch(place.Kind, place.Name, place.Detail, finding.Resource);
            else if (erase is null)
                attempt.Report(
                    place with
                    {
                        Detail = $"{place.Detail}, which cannot be rewritten",
                    }
                );
            else
                await attempt.EraseAsync(place, () => erase(cancellationToken));
        }
    }

    private async Task EraseRecordsAsync(
        ErasureAttempt attempt,
        EvaluationDataset dataset,
        CancellationToken cancellationToken
    )
    {
        var values = attempt.ValuesInRows(dataset.Name);
        List<string> ids = [];
        var others = 0;
        for (int? next = 0; next is { } offset; )
        {
            (var records, next) = await evaluations.ReadRecordsAsync(
                dataset.Id,
                offset,
                RecordsPerPage,
                cancellationToken
            );
            foreach (var record in records.Select(json => JsonElement.Parse(json)))
            {
                if (JsonEraser.Concerns(values, record))
                    ids.Add(record.GetProperty("dataset_record_id").GetString()!);
                else if (JsonEraser.Concerns(values.Everywhere, record))
                    others++;
            }
        }

        if (others > 0)
            attempt.ReportOtherRows(
                "evaluation-dataset",
                dataset.Name,
                Plurals.Count(others, "record")
            );
        if (ids.Count > 0)
            await attempt.EraseAsync(
                new("evaluation-dataset", dataset.Name, Plurals.Count(ids.Count, "record")),
                () => evaluations.DeleteRecordsAsync(dataset.Id, ids, cancellationToken)
            );
    }
}
