using System.Text.Json;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Tracking.Evaluation;

namespace OrleansMl.Services.Erasure;

/// <summary>Erases events, evaluation records and the rows of the other database tables.</summary>
internal sealed class TableErasure(IDatabaseSearch database, IEvaluationDatasetStore evaluations)
{
    private const int RecordsPerPage = 200;

    public async Task EraseEventsAsync(ErasureAttempt attempt, CancellationToken cancellationToken)
    {
        foreach (
            var topic in (await database.ListTopicsAsync(cancellationToken)).Where(attempt.Includes)
        )
        {
            if (
                await database.FindEventsAsync(topic, attempt.Values, cancellationToken)
                is not { } events
            )
                continue;

            attempt.AddSource($"topic/{topic}");
            await attempt.EraseAsync(events.Place, () => events.Erase!(cancellationToken));
        }
    }

    public async Task EraseRowsAsync(ErasureAttempt attempt, CancellationToken cancellationToken)
    {
        foreach (
            var dataset in await evaluations.ListAsync(
                attempt.Record.Project is { } project ? [project] : null,
                cancellationToken
            )
        )
            await EraseRecordsAsync(attempt, dataset, cancellationToken);

        foreach (
            var (place, erase) in await database.FindRowsAsync(
                attempt.Values,
                attempt.Includes,
                cancellationToken
            )
        )
        {
            if (erase is null)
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
        List<string> ids = [];
        for (int? next = 0; next is { } offset; )
        {
            (var records, next) = await evaluations.ReadRecordsAsync(
                dataset.Id,
                offset,
                RecordsPerPage,
                cancellationToken
            );
            ids.AddRange(
                records
                    .Select(json => JsonElement.Parse(json))
                    .Where(record => JsonEraser.Concerns(attempt.Values, record))
                    .Select(record => record.GetProperty("dataset_record_id").GetString()!)
            );
        }

        if (ids.Count > 0)
            await attempt.EraseAsync(
                new("evaluation-dataset", dataset.Name, Plurals.Count(ids.Count, "record")),
                () => evaluations.DeleteRecordsAsync(dataset.Id, ids, cancellationToken)
            );
    }
}
