using OrleansMl.Core.Operations;

namespace OrleansMl.Grains.Operations;

/// <summary>An update or removal of a grain's catalog row.</summary>
/// <param name="Row">The row; null removes it.</param>
internal sealed record CatalogChange(string Kind, string Key, CatalogEntry? Row)
{
    public static CatalogChange Upsert(CatalogEntry row) => new(row.Kind, row.Key, row);

    public static CatalogChange Remove(string kind, string key) => new(kind, key, null);
}
