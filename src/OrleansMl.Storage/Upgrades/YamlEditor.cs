using System.Text;
using System.Text.Json;
using OrleansMl.Core.Documents;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace OrleansMl.Storage.Upgrades;

/// <summary>Replaces words in a YAML or JSON text, and leaves its comments and layout as they are.</summary>
internal sealed class YamlEditor
{
    private readonly string _text;

    // By reference, since equal scalars are different places, while an alias is the same object as its anchor.
    private readonly Dictionary<YamlScalarNode, HashSet<Change>> _words = new(
        ReferenceEqualityComparer.Instance
    );

    private readonly HashSet<Change> _insertions = [];

    private YamlEditor(string text) => _text = text;

    /// <summary>Returns the text with the changes that a function asks for. A text that is not YAML is left for its parser to report.</summary>
    public static string Edit(string text, Action<YamlEditor, YamlNode> edit) =>
        Apply(text, FindChanges(text, edit));

    /// <summary>Replaces a word of a scalar's value.</summary>
    public void Replace(YamlScalarNode scalar, int offset, string word, string replacement)
    {
        if (!_words.TryGetValue(scalar, out var changes))
            _words[scalar] = changes = [];

        changes.Add(new Change(offset, word, replacement));
    }

    /// <summary>Renames a key, unless the mapping also has the new one.</summary>
    public void RenameKey(YamlNode node, string name, string newName)
    {
        if (FindEntry(node, name) is var (key, _) && FindEntry(node, newName) is null)
            Replace(key, 0, name, newName);
    }

    /// <summary>Edits the document that a scalar holds as a string.</summary>
    public void EditNested(YamlScalarNode scalar, Action<YamlEditor, YamlNode> edit)
    {
        foreach (var change in FindChanges(scalar.Value!, edit))
            Replace(scalar, change.Offset, change.Old, change.New);
    }

    /// <summary>Adds a list of words after another entry.</summary>
    public void AddList(
        YamlMappingNode mapping,
        string after,
        string name,
        params string[] items
    ) =>
        Add(mapping, after, name, quote =>
            $"[{string.Join(", ", items.Select(item => quote + item + quote))}]"
        );

    /// <summary>Adds an entry after another one, in the mapping's style.</summary>
    /// <param name="write">Returns the value's text, given the quote that the mapping puts around words.</param>
    public void Add(YamlMappingNode mapping, string after, string name, Func<string, string> write)
    {
        var (key, value) = FindEntry(mapping, after)!.Value;
        var quote = key.Style is ScalarStyle.DoubleQuoted ? "\"" : "";
        var entry = $"{quote}{name}{quote}: {write(quote)}";
        var end = value.Start.Index > key.Start.Index ? EndOf(value) : EndOfAlias(EndOf(key));

        if (mapping.Style is not YamlDotNet.Core.Events.MappingStyle.Flow)
        {
            var lineEnd = _text.IndexOfAny(['\r', '\n'], end);
            var newLine = _text.Contains("\r\n", StringComparison.Ordinal) ? "\r\n" : "\n";
            var indent = new string(' ', (int)key.Start.Column - 1);
            Insert(lineEnd < 0 ? _text.Length : lineEnd, newLine + indent + entry);
        }
        else if (mapping.Start.Index > 0)
        {
            Insert(end, $", {entry}");
        }
        else
        {
            // A list's item with a single key needs no braces, as in [alert: late]. The parser gives it no position.
            Insert((int)key.Start.Index, "{ ");
            Insert(end, $", {entry} }}");
        }
    }

    /// <summary>Returns a mapping's entry; null if the node is not a mapping or lacks the key.</summary>
    public static (YamlScalarNode Key, YamlNode Value)? FindEntry(YamlNode? node, string name)
    {
        if (node is YamlMappingNode mapping)
            foreach (var (key, value) in mapping.Children)
                if (key is YamlScalarNode scalar && scalar.Value == name)
                    return (scalar, value);

        return null;
    }

    /// <summary>Returns the value of a mapping's key, or null.</summary>
    public static YamlNode? Find(YamlNode? node, string name) => FindEntry(node, name)?.Value;

    /// <summary>Returns a list's items or a mapping's values.</summary>
    public static IEnumerable<YamlNode> ChildrenOf(YamlNode? node) =>
        node switch
        {
            YamlMappingNode mapping => mapping.Children.Values,
            YamlSequenceNode list => list.Children,
            _ => [],
        };

    private static List<Change> FindChanges(string text, Action<YamlEditor, YamlNode> edit)
    {
        // Bundles and messages bring untrusted text, and YamlStream limits neither depth nor aliases.
        if (!new DocumentLimits().Admit(text))
            return [];

        var stream = new YamlStream();
        try
        {
            stream.Load(new StringReader(text));
        }
        catch (Exception error)
            when (error is YamlException or InvalidOperationException or ArgumentException)
        {
            return [];
        }

        var editor = new YamlEditor(text);
        if (stream.Documents is [var document])
            edit(editor, document.RootNode);

        return
        [
            .. editor._words.SelectMany(each => editor.Locate(each.Key, each.Value)),
            .. editor._insertions,
        ];
    }

    private static string Apply(string text, IEnumerable<Change> changes)
    {
        var result = new StringBuilder(text);
        foreach (var (offset, old, replacement) in changes.OrderByDescending(each => each.Offset))
            result.Remove(offset, old.Length).Insert(offset, replacement);

        return result.ToString();
    }

    private static List<int> OffsetsOf(string word, string text) =>
        [
            .. Enumerable
                .Range(0, text.Length)
                .Where(offset => text.AsSpan(offset).StartsWith(word, StringComparison.Ordinal)),
        ];

    /// <summary>
    /// Converts changes of a scalar's value to changes of the text. Indentation and escapes shift the words, but keep their order. If an
    /// escape hides a word, the whole scalar is written again.
    /// </summary>
    private List<Change> Locate(YamlScalarNode scalar, HashSet<Change> changes)
    {
        var start = (int)scalar.Start.Index;
        if (!scalar.Anchor.IsEmpty)
            start += $"&{scalar.Anchor.Value} ".Length;
        var source = _text[start..EndOf(scalar)];

        List<Change> located = [];
        foreach (var change in changes)
        {
            var inValue = OffsetsOf(change.Old, scalar.Value!);
            var inSource = OffsetsOf(change.Old, source);
            if (
                inValue.Count != inSource.Count
                || change.New.Contains('"', StringComparison.Ordinal)
            )
                return
                [
                    new(start, source, JsonSerializer.Serialize(Apply(scalar.Value!, changes))),
                ];

            located.Add(change with { Offset = start + inSource[inValue.IndexOf(change.Offset)] });
        }

        return located;
    }

    private void Insert(int offset, string text) => _insertions.Add(new Change(offset, "", text));

    // A block scalar's end includes the line breaks that follow it.
    private int EndOf(YamlNode scalar) => _text.AsSpan(0, (int)scalar.End.Index).TrimEnd().Length;

    // The node of an alias has the position of its anchor.
    private int EndOfAlias(int from) =>
        _text.IndexOfAny([' ', '\t', '\r', '\n', ',', ']', '}'], _text.IndexOf('*', from))
            is >= 0
                and var end
            ? end
            : _text.Length;

    private readonly record struct Change(int Offset, string Old, string New);
}
