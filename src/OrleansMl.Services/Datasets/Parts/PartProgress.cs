using OrleansMl.Core.Datasets;

namespace OrleansMl.Services.Datasets.Parts;

/// <summary>Adds up the progress of an import's parts. Thread-safe.</summary>
internal sealed class PartProgress(IProgress<DatasetImportProgress>? all, long totalBytes)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<PartFile[], (long Rows, long Bytes)> _parts = [];
    private long _rows;
    private long _bytes;

    public IProgress<DatasetImportProgress> Of(PartFile[] part) => new Part(this, part);

    public void Report(PartFile[] part, long rows, long bytes)
    {
        lock (_lock)
        {
            var earlier = _parts.GetValueOrDefault(part);
            _parts[part] = (rows, bytes);
            _rows += rows - earlier.Rows;
            _bytes += bytes - earlier.Bytes;
            all?.Report(new(_rows, _bytes, totalBytes));
        }
    }

    private sealed class Part(PartProgress sum, PartFile[] part) : IProgress<DatasetImportProgress>
    {
        public void Report(DatasetImportProgress value) =>
            sum.Report(part, value.Rows, value.BytesRead);
    }
}
