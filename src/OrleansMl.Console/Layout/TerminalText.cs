using System.Globalization;
using System.Net;
using System.Text;
using System.Text.RegularExpressions;

namespace OrleansMl.Console.Layout;

/// <summary>Renders text that was written for a terminal, such as a traceback or a progress bar.</summary>
internal static partial class TerminalText
{
    /// <summary>Returns HTML in which the six basic colors are classes. Other escape sequences are removed.</summary>
    public static string ToHtml(string text)
    {
        text = string.Join('\n', text.Split('\n').Select(KeepLastOverwrite));

        var html = new StringBuilder();
        var start = 0;
        int? color = null;
        foreach (Match escape in Escape().Matches(text))
        {
            Append(text[start..escape.Index]);
            start = escape.Index + escape.Length;
            if (escape.Value.EndsWith('m'))
                color = Apply(escape.Groups["codes"].Value.Split(';'), color);
        }

        Append(text[start..]);
        return html.ToString();

        void Append(string part)
        {
            var encoded = WebUtility.HtmlEncode(part);
            html.Append(
                color is null || part.Length == 0
                    ? encoded
                    : $"<span class=\"ansi-{color}\">{encoded}</span>"
            );
        }
    }

    private static string KeepLastOverwrite(string line)
    {
        line = line.TrimEnd('\r');
        return line[(line.LastIndexOf('\r') + 1)..];
    }

    private static int? Apply(string[] codes, int? color)
    {
        for (var i = 0; i < codes.Length; i++)
        {
            var code = int.TryParse(codes[i], CultureInfo.InvariantCulture, out var number)
                ? number
                : 0;
            color = code switch
            {
                (>= 31 and <= 36) or (>= 91 and <= 96) => code % 10,
                0 or 30 or 37 or 38 or 39 or 90 or 97 => null,
                _ => color,
            };

            // An extended color is followed by 5;INDEX or 2;R;G;B.
            if (code is 38 or 48)
                i += codes.ElementAtOrDefault(i + 1) is "5" ? 2 : 4;
        }
        return color;
    }

    [GeneratedRegex(@"\e\[(?<codes>[0-9;?]{0,40})[A-Za-z]")]
    private static partial Regex Escape();
}
