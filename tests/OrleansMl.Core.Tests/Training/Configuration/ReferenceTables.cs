using System.Globalization;
using System.Text;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Tests.Training.Configuration;

/// <summary>Generates Markdown tables of a document's keys from the same declarations that the parser uses.</summary>
internal static class ReferenceTables
{
    /// <summary>Writes one table per mapping, in document order.</summary>
    public static string Of(Type document)
    {
        var text = new StringBuilder();
        var keys = Declarations.Of(document).Common;
        WriteTable(text, "The document", keys);
        foreach (var key in keys)
            WriteRule(text, key.Name, key.Rule);
        return text.ToString();
    }

    private static void WriteRule(StringBuilder text, string path, ValueRule rule)
    {
        if (rule.Below is not var (suffix, mapping))
            return;
        path += suffix;
        WriteTable(
            text,
            mapping.Choice is null ? $"`{path}`" : $"`{path}`, every type",
            mapping.Common
        );
        foreach (var key in mapping.Common)
            WriteRule(text, $"{path}.{key.Name}", key.Rule);
        foreach (var word in mapping.Words)
        {
            if (mapping.GetVariantKeys(word) is not { Count: > 0 } keys)
                continue;
            WriteTable(text, $"`{path}` of type `{word}`", keys);
            foreach (var key in keys)
                WriteRule(text, $"{path}({word}).{key.Name}", key.Rule);
        }
    }

    private static void WriteTable(
        StringBuilder text,
        string title,
        IReadOnlyList<DocumentKey> keys
    )
    {
        text.Append(CultureInfo.InvariantCulture, $"### {title}\n\n");
        text.Append("| key | value | default | meaning |\n|---|---|---|---|\n");
        foreach (var key in keys)
        {
            text.Append(
                CultureInfo.InvariantCulture,
                $"| `{key.Name}` | {Escape(key.Rule.Summary)} | {Default(key)} | {Escape(key.Text)} |\n"
            );
        }
        text.Append('\n');
    }

    private static string Default(DocumentKey key) =>
        key.Required ? "required"
        : key.Unset is not null ? Escape(key.Unset)
        : ReferenceEquals(key.Default, DocumentKey.Empty) ? "its keys' defaults"
        : key.Default switch
        {
            null => "unset",
            bool flag => flag ? "`true`" : "`false`",
            IEnumerable<object> list => $"`[{string.Join(", ", list)}]`",
            var value => $"`{value}`",
        };

    private static string Escape(string text) => text.Replace("|", "\\|", StringComparison.Ordinal);
}
