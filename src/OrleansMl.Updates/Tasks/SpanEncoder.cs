using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Tokenizers;
using static System.FormattableString;

namespace OrleansMl.Updates.Tasks;

/// <summary>Implements <see cref="TokenEncoding.TokenClassificationType"/>.</summary>
internal sealed class SpanEncoder(TokenEncoding encoding, TextTokenizer tokenizer, int maxTokens)
    : TokenEncoder
{
    private const int MaxQuoted = 60;

    private readonly TagScheme _scheme = new(encoding.Tags!);

    public override EncodedTokens Encode(IReadOnlyList<string?> values)
    {
        var tokens = tokenizer.Tokenize(values[0] ?? "", maxTokens);
        Rune[] text = [.. (values[0] ?? "").EnumerateRunes()];
        var words = TextWord.Of(text, tokens, encoding.JoinsCompounds == true);

        var labels = new int[tokens.Length];
        Array.Fill(labels, TokenEncoding.IgnoredLabel);
        foreach (var word in words)
            labels[word.Token] = _scheme.OutsideIndex ?? TokenEncoding.IgnoredLabel;

        var taken = 0;
        var remarks = ExampleRemarks.None;
        if (
            tokens.Length == maxTokens
            && tokenizer.Tokenize(values[0] ?? "", maxTokens + 1).Length > maxTokens
        )
            remarks |= ExampleRemarks.Truncated;

        foreach (var span in ReadSpans(values[1], text))
        {
            if (IsMisaligned(span, text))
                remarks |= ExampleRemarks.MisalignedSpan;

            while (taken < words.Count && words[taken].End <= span.Start)
                taken++;

            for (var first = taken; taken < words.Count && words[taken].Start < span.End; taken++)
            {
                var isLast = taken + 1 == words.Count || words[taken + 1].Start >= span.End;
                labels[words[taken].Token] = _scheme
                    .IndexOf(span.Label, taken == first, isLast)!
                    .Value;
            }
        }

        return new EncodedTokens(
            Array.ConvertAll(tokens, token => token.Id),
            labels,
            new int[tokens.Length]
        )
        {
            Remarks = remarks,
        };
    }

    private static bool IsMisaligned(TextSpan span, Rune[] text) =>
        Rune.IsWhiteSpace(text[span.Start])
        || Rune.IsWhiteSpace(text[span.End - 1])
        || TextWord.IsInside(text, span.Start)
        || TextWord.IsInside(text, span.End);

    private static string Quote(string text) =>
        text.Length > MaxQuoted ? $"'{text[..MaxQuoted]}…'" : $"'{text}'";

    private List<TextSpan> ReadSpans(string? value, Rune[] text)
    {
        var parsed = SpanText.Parse(value)
            ?? throw new InvalidInputException(
                $"expected a list of spans with start, end and label in '{encoding.Columns[1]}', or [] for a text without any; got {(value is null ? "a missing value" : Quote(value))}."
            );

        var spans = parsed.OrderBy(span => span.Start).ToList();
        foreach (var (i, span) in spans.Index())
        {
            if (FindProblem(span, i == 0 ? 0 : spans[i - 1].End, text) is { } problem)
                throw new InvalidInputException(
                    Invariant(
                        $"the span from {span.Start} to {span.End} in '{encoding.Columns[1]}' {problem}"
                    )
                );
        }

        return spans;
    }

    private string? FindProblem(TextSpan span, int previousEnd, Rune[] text)
    {
        const string Unit = "Offsets count Unicode code points, and the end is exclusive.";
        if (span.Start < 0 || span.End <= span.Start || span.End > text.Length)
            return Invariant(
                $"is empty or outside its text of {text.Length:N0} characters. {Unit}"
            );
        if (span.Start < previousEnd)
            return "overlaps another, but a word can belong to only one entity.";
        if (
            span.Text is not null
            && string.Concat(text[span.Start..span.End]) is var covered
            && covered != span.Text
        )
            return $"covers {Quote(covered)}, expected its text {Quote(span.Text)}. {Unit}";

        return _scheme.IndexOf(span.Label, isFirst: true, isLast: true) is null
            ? $"has the label {Quote(span.Label)}, expected one of {string.Join(", ", _scheme.Types.Take(20))}{(_scheme.Types.Count > 20 ? ", …" : "")}."
            : null;
    }
}
