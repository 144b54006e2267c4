using System.Text;
using System.Text.Json;
using OrleansMl.Contracts;

namespace OrleansMl.Storage.Operations;

/// <summary>Helpers for storing arbitrary strings in any supported database.</summary>
internal static class DatabaseText
{
    public static string Json<T>(T value) => JsonSerializer.Serialize(value, ContractsJson.Options);

    public static T Parse<T>(string json) =>
        JsonSerializer.Deserialize<T>(json, ContractsJson.Options)!;

    /// <summary>Truncates a string and replaces NUL and unpaired surrogates, which PostgreSQL rejects, with U+FFFD.</summary>
    public static string Fit(string text, int max)
    {
        var cut = text.Length <= max ? text : text[..(max - 1)] + '…';
        // Encoding to UTF-8 replaces unpaired surrogates.
        return Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(cut)).Replace('\0', '\uFFFD');
    }

    /// <summary>Adds a prefix condition on a column, unless the prefix is empty.</summary>
    public static void AddPrefix(
        StringBuilder sql,
        List<(string, object?)> parameters,
        string column,
        string? prefix
    )
    {
        if (string.IsNullOrEmpty(prefix))
            return;
        sql.Append($" AND {column} >= @{column} AND {column} < @{column}_end");
        parameters.Add((column, prefix));
        // Appending the highest code point gives an upper bound for strings with this prefix.
        parameters.Add(($"{column}_end", prefix + "\U0010FFFF"));
    }
}
