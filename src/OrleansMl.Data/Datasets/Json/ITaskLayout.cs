using System.Text.Json;
using System.Text.Json.Nodes;

namespace OrleansMl.Data.Datasets.Json;

/// <summary>Flattens the nested records in which a tool publishes annotated text.</summary>
internal interface ITaskLayout
{
    /// <summary>Notes for the user, which are complete once all records were inspected.</summary>
    IEnumerable<string> Notes { get; }

    /// <summary>Returns whether the layout creates a column.</summary>
    bool Derives(string column);

    /// <summary>Reads a record in the first pass over a file.</summary>
    /// <param name="place">The record's position, for messages.</param>
    void Inspect(JsonElement record, string place);

    /// <summary>Returns the flat record, or null if it is skipped.</summary>
    JsonObject? Flatten(JsonElement record);
}
