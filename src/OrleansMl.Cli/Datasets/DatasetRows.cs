using System.Runtime.CompilerServices;
using System.Text.Json;
using OrleansMl.Client;
using OrleansMl.Client.Datasets;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Cli.Datasets;

/// <summary>Rows of a dataset on the cluster, read through the gateway.</summary>
internal static class DatasetRows
{
    /// <summary>Reads a split's rows in order, all from the same version.</summary>
    public static async IAsyncEnumerable<DatasetPreviewRow> ReadAsync(
        OrleansMlClient client,
        DatasetReference dataset,
        string split,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var offset = 0L;
        var version = dataset.Version;
        while (true)
        {
            var page = await client.Datasets.PreviewAsync(
                dataset.Name,
                version,
                offset,
                DatasetsClient.MaxPreviewRows,
                cancellationToken
            );
            // Pin the version so that rows of a newer one are not mixed in.
            version = page.Dataset.Version;
            if (page.Rows.Count == 0)
                yield break;
            offset += page.Rows.Count;
            foreach (var row in page.Rows)
                if (row.Split == split)
                    yield return row;
        }
    }

    /// <summary>Returns a row's value in a column, falling back to a second column name.</summary>
    /// <exception cref="InvalidInputException">Neither column exists.</exception>
    public static JsonElement Value(DatasetPreviewRow row, string column, string? other = null) =>
        row.Values.TryGetValue(column, out var value)
        || row.Values.TryGetValue(other ?? column, out value)
            ? value
            : throw new InvalidInputException(
                $"the dataset has no column '{column}'. Available columns: {string.Join(", ", row.Values.Keys)}."
            );
}
