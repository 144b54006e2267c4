using OrleansMl.Core.Erasure;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Erasure;

/// <summary>Reads and deletes the predictions that are stored for their outcomes.</summary>
internal sealed class PredictionSearch(Database database)
{
    private const int RowsPerTransaction = 500;

    public async Task<IReadOnlyList<string>> ListModelsAsync(CancellationToken cancellationToken) =>
        await database.QueryAsync(
            "list the models with stored predictions",
            "SELECT DISTINCT model FROM oml_quality_prediction",
            row => row.GetString(0),
            cancellationToken
        );

    public Task ReadAsync(
        string model,
        Action<StoredPrediction> read,
        CancellationToken cancellationToken
    ) =>
        database.ScanAsync(
            "SELECT id, item, predicted_at, inputs, row_state FROM oml_quality_prediction WHERE model = @model",
            row =>
                read(
                    new(
                        row.GetString(0),
                        row.GetInt64(1),
                        DateTimeOffset.FromUnixTimeMilliseconds(row.GetInt64(2)),
                        row.GetValue(3) as string,
                        IsClaimed: !row.IsDBNull(4) && row.GetInt64(4) == 1
                    )
                ),
            cancellationToken,
            ("model", model)
        );

    public async Task DeleteAsync(
        string model,
        IReadOnlyList<StoredPrediction> predictions,
        CancellationToken cancellationToken
    )
    {
        // Writers lock rows in this order, so they cannot deadlock with an erasure.
        var ordered = predictions
            .OrderBy(prediction => prediction.Id, StringComparer.Ordinal)
            .ThenBy(prediction => prediction.Row);
        foreach (var batch in ordered.Chunk(RowsPerTransaction))
            await database.TransactAsync(
                "erase predictions",
                async (connection, token) =>
                {
                    foreach (var prediction in batch)
                        await connection.RunAsync(
                            "DELETE FROM oml_quality_prediction WHERE model = @model AND id = @id AND item = @item",
                            token,
                            ("model", model),
                            ("id", prediction.Id),
                            ("item", prediction.Row)
                        );
                    return batch.Length;
                },
                cancellationToken
            );
    }
}
