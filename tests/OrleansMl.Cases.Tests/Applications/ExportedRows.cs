using OrleansMl.Client;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Cases.Tests.Applications;

internal static class ExportedRows
{
    /// <summary>Returns the cells of a dataset's latest version by column. None may contain a comma.</summary>
    public static async Task<List<Dictionary<string, string>>> ReadAsync(
        IOrleansMlClient client,
        string dataset
    )
    {
        var token = TestContext.Current.CancellationToken;
        var folder = Directory.CreateTempSubdirectory("oml-rows-");
        try
        {
            var path = Path.Combine(folder.FullName, "rows.csv");
            await client.Datasets.ExportAsync(
                dataset,
                null,
                path,
                new() { Format = DatasetExportFormat.Csv },
                token
            );
            var lines = await File.ReadAllLinesAsync(path, token);
            var header = Array.ConvertAll(lines[0].Split(','), cell => cell.Trim('"'));
            return
            [
                .. lines
                    .Skip(1)
                    .Select(line =>
                        header.Zip(line.Split(',').Select(cell => cell.Trim('"'))).ToDictionary()
                    ),
            ];
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
