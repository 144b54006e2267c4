using OrleansMl.Contracts.Datasets.Sources;

namespace OrleansMl.Core.Erasure;

/// <summary>Redacts erased values in the queries, prefixes and cursor values that dataset versions record.</summary>
public static class SourceEraser
{
    public static DatasetSource Redact(ErasedValues? values, DatasetSource source) =>
        values is null
            ? source
            : source with
            {
                Query = source.Query is { } query ? values.Redact(query) : null,
                Prefix = source.Prefix is { } prefix ? values.Redact(prefix) : null,
            };

    public static DatasetSync Redact(ErasedValues? values, DatasetSync sync)
    {
        if (values is null)
            return sync;

        // The description ends with the highest cursor value, which may be too short to be searched for in text.
        var isCursorErased =
            sync.From.Cursor is { } cursor
            && values.Identifies(sync.Description.Split(' ')[^1], cursor, []);
        var source = Redact(values, sync.From);
        return sync with
        {
            From = source,
            IsRedacted = sync.IsRedacted || source != sync.From,
            Description = isCursorErased
                ? $"by {sync.From.Cursor}"
                : values.Redact(sync.Description),
        };
    }
}
