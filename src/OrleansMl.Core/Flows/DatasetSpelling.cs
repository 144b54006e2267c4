using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Flows;

/// <summary>
/// <c>${dataset}</c> is <c>parcels@3</c> in a run that the dataset triggered, and <c>parcels</c> in any other run. Stored results are
/// keyed by their document's text, so a cache lookup must try both spellings.
/// </summary>
internal static class DatasetSpelling
{
    /// <summary>Adds the version number to each <c>dataset</c> key that lacks it, and removes it from each that has it.</summary>
    public static string Toggle(string document, DatasetVersionId version)
    {
        var limits = new DocumentLimits();
        var reading = new DocumentParseContext(limits);
        return DocumentReader.Read(document, limits, reading) is MappingNode root && !reading.Failed
            ? DocumentWriter.Write(Toggle(root, version))
            : document;
    }

    private static MappingNode Toggle(MappingNode mapping, DatasetVersionId version) =>
        mapping with
        {
            Entries =
            [
                .. mapping.Entries.Select(entry =>
                    KeyValuePair.Create(entry.Key, Toggle(entry.Key.Text, entry.Value, version))
                ),
            ],
        };

    private static DocumentNode Toggle(string key, DocumentNode value, DatasetVersionId version) =>
        (key, value) switch
        {
            (_, MappingNode nested) => Toggle(nested, version),
            ("dataset", ScalarNode name) when name.Text == version.Name => name with
            {
                Text = $"{version}",
            },
            ("dataset", ScalarNode name) when name.Text == $"{version}" => name with
            {
                Text = version.Name,
            },
            _ => value,
        };
}
