using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;

namespace OrleansMl.Core.Charts;

/// <summary>Builds HTML and SVG. Only the literal parts of an interpolated string are markup; every inserted string is escaped.</summary>
internal sealed class Markup
{
    private readonly StringBuilder _text = new();

    /// <summary>Appends a fragment.</summary>
    public Markup Add(Fragment fragment)
    {
        _text.Append(fragment.Text);
        return this;
    }

    /// <summary>Appends markup that contains no user text.</summary>
    public Markup AddTrusted(string markup)
    {
        _text.Append(markup);
        return this;
    }

    public override string ToString() => _text.ToString();

    /// <summary>An interpolated string whose inserted values are escaped.</summary>
    [InterpolatedStringHandler]
    public readonly struct Fragment(int literalLength, int formattedCount)
    {
        public StringBuilder Text { get; } = new(literalLength + (8 * formattedCount));

        public void AppendLiteral(string markup) => Text.Append(markup);

        /// <summary>Inserts a coordinate, to a hundredth of a unit.</summary>
        public void AppendFormatted(double number) =>
            Text.Append(number.ToString("0.##", CultureInfo.InvariantCulture));

        public void AppendFormatted(string? text)
        {
            foreach (var symbol in text ?? "")
            {
                if (symbol is '<' or '>' or '&' or '"' or '\'')
                    Text.Append("&#").Append((int)symbol).Append(';');
                else
                    Text.Append(char.IsControl(symbol) ? ' ' : symbol);
            }
        }
    }
}
