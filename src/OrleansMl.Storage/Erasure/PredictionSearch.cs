using OrleansMl.Core.Erasure;
using OrleansMl.Core.Operations;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Serving.Predictions;

namespace OrleansMl.Storage.Erasure;

/// <summary>Reads and deletes the predictions that are stored for their outcomes. A block is rewritten without the deleted rows.</summary>
internal sealed class PredictionSearch(Database database)
{
    private const int RowsPerTransaction = 500;

    public async Task<IReadOnlyList<string>> ListModelsAsync(CancellationToken cancellationToken) =>
        await database.QueryAsync(
            "list the models with stored predictions",
            $"""
            SELECT model FROM {EarlierRows.Table} UNION
            SELECT substr(stream, length('{PredictionBlocks.StreamPrefix}') + 1) FROM oml_outcome_block
            """,
            row => row.GetString(0),
            cancellationToken
        );

    public Task ReadAsync(
        string model,
        Action<StoredPrediction> read,
        CancellationToken cancellationToken
    ) =>
        ScanAsync(
            model,
            withInputs: true,
            row =>
                read(
                    new(
                        row.Request.Id,
                        row.Row,
                        DateTimeOffset.FromUnixTimeMilliseconds(row.Request.At),
                        row.Served.Inputs,
                        IsClaimed: row.State.Stage is RowStage.Claimed
                    )
                ),
            cancellationToken
        );

    public Task DeleteAsync(
        string model,
        IReadOnlyList<StoredPrediction> predictions,
        CancellationToken cancellationToken
    ) =>
        DeleteAsync(model, predictions.Select(each => (each.Id, (int)each.Row)), cancellationToken);

    /// <summary>Searches what was predicted and what was reported. The inputs are judged as rows, through <see cref="ReadAsync"/>.</summary>
    public async Task<IReadOnlyList<DatabaseFinding>> FindAsync(
        Func<string?, ErasedValues?> valuesOf,
        CancellationToken cancellationToken
    )
    {
        List<DatabaseFinding> findings = [];
        foreach (var model in await ListModelsAsync(cancellationToken))
        {
            if (valuesOf(model) is not { } values)
                continue;

            HashSet<((string, int) Identity, bool IsOtherMatch)> hits = [];
            await ScanAsync(
                model,
                withInputs: false,
                row =>
                {
                    var texts = ListTexts(row);
                    if (texts.Exists(text => values.Everywhere.OccursIn(text)))
                        hits.Add((row.Identity, !texts.Exists(text => values.OccursIn(text))));
                },
                cancellationToken
            );
            findings.AddRange(
                hits.GroupBy(hit => hit.IsOtherMatch, hit => hit.Identity)
                    .Select(rows => new DatabaseFinding(
                        new(
                            "database",
                            $"oml_block {model}",
                            $"{Plurals.Count(rows.Count(), "mention")} in predicted values and outcomes"
                        ),
                        rows.Key ? null : token => DeleteAsync(model, rows, token)
                    )
                    {
                        Resource = model,
                        IsOtherMatch = rows.Key,
                    })
            );
        }

        return findings;
    }

    private static List<string> ListTexts(PredictionRecord row) =>
        [
            .. new[]
            {
                row.Request.Id,
                row.Request.Reference,
                DatabaseText.Json(row.Value),
                row.State.Label,
                StoredNumbers.Format(row.State.Actual),
                row.State.Query,
            }.OfType<string>(),
        ];

    // The blocks are read last, so that a row that is being moved is found at least once.
    private async Task ScanAsync(
        string model,
        bool withInputs,
        Action<PredictionRecord> read,
        CancellationToken cancellationToken
    )
    {
        await database.ScanAsync(
            $"SELECT {EarlierRows.Columns} FROM {EarlierRows.Table} WHERE model = @model",
            row => read(EarlierRows.Read(row)),
            cancellationToken,
            ("model", model)
        );
        await database.ScanAsync(
            $"SELECT {PredictionBlocks.Columns(withInputs)} FROM oml_outcome_block AS listed WHERE stream = @stream AND kinds > 0",
            row => PredictionBlocks.Read(row).Select(_ => true).ForEach(read),
            cancellationToken,
            ("stream", PredictionBlocks.StreamPrefix + model)
        );
    }

    private async Task DeleteAsync(
        string model,
        IEnumerable<(string Id, int Row)> identities,
        CancellationToken cancellationToken
    )
    {
        foreach (var batch in identities.Distinct().Chunk(RowsPerTransaction))
            await PredictionSession.ChangeAsync(
                database,
                "erase predictions",
                model,
                async session =>
                {
                    foreach (var row in (await session.FindAsync(batch, withInputs: true)).Values)
                        row.IsDeleted = true;

                    // An outcome that awaits its prediction is no stored row yet.
                    session.Earlier.Delete(batch);
                    return true;
                },
                cancellationToken
            );
    }
}
