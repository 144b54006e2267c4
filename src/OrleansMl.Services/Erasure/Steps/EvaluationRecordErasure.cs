using System.Text.Json;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Tracking.Evaluation;

namespace OrleansMl.Services.Erasure.Steps;

/// <summary>Erases the records of evaluation datasets.</summary>
internal sealed class EvaluationRecordErasure(IEvaluationDatasetStore evaluations) : IErasureStep
{
    private const int RecordsPerPage = 200;

    public ErasurePhase Phase => ErasurePhase.Records;

    public async Task RunAsync(ErasurePass pass, CancellationToken cancellationToken)
    {
        var attempt = pass.Attempt;
        foreach (
            var dataset in await evaluations.ListAsync(
                attempt.Record.Project is { } project ? [project] : null,
                cancellationToken
            )
        )
            await EraseRecordsAsync(attempt, dataset, cancellationToken);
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
