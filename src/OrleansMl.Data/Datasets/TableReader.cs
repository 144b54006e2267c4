using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using OrleansMl.Data.Datasets.Images;
using OrleansMl.Data.Datasets.Tables;

namespace OrleansMl.Data.Datasets;

/// <summary>Opens tabular files outside an import.</summary>
internal sealed class TableReader(IOptions<DataOptions> options) : ITableReader
{
    public ITable Open(TableRequest request)
    {
        if (ImageTable.Open(request, options.Value) is { } images)
            return images;

        if (request.Format is null && FileFormats.Of(request.File) == "idx")
            throw new InvalidInputException(
                $"{request.File.Name}: expected a table, got IDX images or labels. Import them as a dataset."
            );
        return new OpenTable(request, options.Value);
    }
}
