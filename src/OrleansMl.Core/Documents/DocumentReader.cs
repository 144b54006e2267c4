using System.Text;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace OrleansMl.Core.Documents;

/// <summary>
/// Parses one YAML document into nodes with source positions. Enforces size, depth and alias limits, and rejects ambiguous input: duplicate
/// keys, multiple documents and tags.
/// </summary>
internal sealed class DocumentReader
{
    private readonly DocumentLimits _limits;
    private readonly DocumentParseContext _reading;
    private readonly Dictionary<string, DocumentNode> _anchors = [];
    private long _nodes;
    private int _line = 1;
    private int _column = 1;

    private DocumentReader(DocumentLimits limits, DocumentParseContext reading)
    {
        _limits = limits;
        _reading = reading;
    }

    /// <summary>Returns the root node, or null after reporting a fatal error.</summary>
    public static DocumentNode? Read(
        string yaml,
        DocumentLimits limits,
        DocumentParseContext reading
    )
    {
        var bytes = Encoding.UTF8.GetByteCount(yaml);
        if (bytes > limits.MaxDocumentBytes)
        {
            reading.Report(
                1,
                1,
                "",
                $"the document has {bytes:N0} bytes, but at most {limits.MaxDocumentBytes:N0} are allowed."
            );
            return null;
        }

        var reader = new DocumentReader(limits, reading);
        try
        {
            return reader.ReadStream(new Parser(new StringReader(yaml)));
        }
        catch (StopReadingException stop)
        {
            reading.Report(stop.Line, stop.Column, "", stop.Message);
            return null;
        }
        catch (YamlException e)
        {
            var (line, column) = GetPosition(e.Start);
            reading.Report(line, column, "", $"invalid YAML: {CleanMessage(e.Message)}");
            return null;
        }
        catch (Exception e)
            when (e is InvalidOperationException or ArgumentException or IndexOutOfRangeException)
        {
            // YamlDotNet's scanner gives up on some malformed documents without an error of its own.
            reading.Report(
                reader._line,
                reader._column,
                "",
                "invalid YAML at or after this position."
            );
            return null;
        }
    }

    private static string CleanMessage(string message)
    {
        // YamlDotNet prefixes the position only in ToString, but some messages span lines.
        var text = message.ReplaceLineEndings(" ").Trim();
        return text.EndsWith('.') ? text : text + ".";
    }

    private DocumentNode? ReadStream(Parser parser)
    {
        parser.Consume<StreamStart>();
        if (parser.Accept<StreamEnd>(out _))
        {
            _reading.Report(1, 1, "", $"the document is empty; expected {_reading.Expected}.");
            return null;
        }
        parser.Consume<DocumentStart>();
        var root = ReadNode(parser, 0);
        parser.Consume<DocumentEnd>();
        if (!parser.TryConsume<StreamEnd>(out _) && parser.Current is { } next)
        {
            var (line, column) = GetPosition(next.Start);
            _reading.Report(
                line,
                column,
                "",
                "a second YAML document starts here, but only one is allowed; remove the '---' and everything after it."
            );
            return null;
        }
        return root;
    }

    private DocumentNode ReadNode(Parser parser, int depth)
    {
        var (line, column) = GetPosition(parser.Current!.Start);
        _line = line;
        _column = column;
        if (depth > _limits.MaxDepth)
            throw new StopReadingException(
                line,
                column,
                $"the document exceeds the maximum nesting depth of {_limits.MaxDepth} levels."
            );
        Count(1, line, column);

        if (parser.TryConsume<AnchorAlias>(out var alias))
            return Resolve(alias, depth, line, column);

        if (parser.Current is NodeEvent { Tag.IsEmpty: false } tagged)
            throw new StopReadingException(
                line,
                column,
                $"the YAML tag '{tagged.Tag}' is not supported; write the value without it."
            );

        DocumentNode node;
        AnchorName anchor;
        if (parser.TryConsume<Scalar>(out var scalar))
        {
            anchor = scalar.Anchor;
            node = ToScalar(scalar);
        }
        else if (parser.TryConsume<SequenceStart>(out var sequence))
        {
            anchor = sequence.Anchor;
            var items = new List<DocumentNode>();
            while (!parser.TryConsume<SequenceEnd>(out _))
                items.Add(ReadNode(parser, depth + 1));
            node = new SequenceNode(line, column, items);
        }
        else
        {
            anchor = parser.Consume<MappingStart>().Anchor;
            node = ReadMapping(parser, depth, line, column);
        }

        // Register the anchor only once complete, so that a self-referencing alias does not resolve.
        if (!anchor.IsEmpty)
            _anchors[anchor.Value] = node;
        return node;
    }

    private MappingNode ReadMapping(Parser parser, int depth, int line, int column)
    {
        var entries = new List<KeyValuePair<ScalarNode, DocumentNode>>();
        var places = new Dictionary<string, ScalarNode>();
        while (!parser.TryConsume<MappingEnd>(out _))
        {
            var key = ReadNode(parser, depth + 1);
            var value = ReadNode(parser, depth + 1);
            if (key is not ScalarNode name)
            {
                _reading.Report(
                    key.Line,
                    key.Column,
                    "",
                    $"a key must be a single word, got {key.Kind}."
                );
            }
            else if (places.TryGetValue(name.Text, out var first))
            {
                _reading.Report(
                    name.Line,
                    name.Column,
                    "",
                    $"duplicate key '{name.Text}' (first defined on line {first.Line}); remove one of them."
                );
            }
            else
            {
                places.Add(name.Text, name);
                entries.Add(new(name, value));
            }
        }
        return new MappingNode(line, column, entries);
    }

    private DocumentNode Resolve(AnchorAlias alias, int depth, int line, int column)
    {
        if (!_anchors.TryGetValue(alias.Value.Value, out var node))
            throw new StopReadingException(
                line,
                column,
                $"the alias '*{alias.Value}' must refer to an anchor that is fully defined earlier in the document."
            );
        Count(node.Size, line, column);
        if (depth + node.Depth > _limits.MaxDepth)
            throw new StopReadingException(
                line,
                column,
                $"expanding this alias exceeds the maximum nesting depth of {_limits.MaxDepth} levels."
            );
        return node;
    }

    private void Count(long nodes, int line, int column)
    {
        _nodes += nodes;
        if (_nodes > _limits.MaxNodes)
            throw new StopReadingException(
                line,
                column,
                $"the document has more than {_limits.MaxNodes:N0} nodes after its aliases are expanded."
            );
    }

    private static ScalarNode ToScalar(Scalar scalar)
    {
        var (line, column) = GetPosition(scalar.Start);
        return new ScalarNode(line, column, scalar.Value, scalar.Style is not ScalarStyle.Plain);
    }

    private static (int Line, int Column) GetPosition(Mark mark) =>
        ((int)Math.Max(1, mark.Line), (int)Math.Max(1, mark.Column));

    /// <summary>Aborts parsing when the remainder is uninterpretable or too expensive to read.</summary>
    private sealed class StopReadingException(int line, int column, string message)
        : Exception(message)
    {
        public int Line => line;

        public int Column => column;
    }
}
