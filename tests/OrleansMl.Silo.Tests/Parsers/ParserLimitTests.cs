using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Silo.Tests.Parsers;

/// <summary>Short inputs that demand much work, and that the generators rarely produce.</summary>
public sealed class ParserLimitTests
{
    private const string Text = "printf('%.*c', 2000000, 'a')";
    private const string Pattern = "(printf('%.*c', 1000000, 'a') || 'b')";

    [Theory]
    [InlineData($"{Text} LIKE ('%' || {Pattern})", "too long")]
    [InlineData($"instr({Text}, {Pattern})", "too long")]
    [InlineData($"trim({Text}, {Pattern})", "too long")]
    [InlineData($"hex(hex(hex({Text}))) || hex(hex(hex({Text})))", "too big")]
    public void An_expression_stops_at_its_limit(string sql, string limit) =>
        Assert.Contains(
            limit,
            Assert
                .Throws<InvalidInputException>(() =>
                    new SqlTarget().Run(Encoding.UTF8.GetBytes(sql), "", new(1, 1))
                )
                .Message,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("""{"type": "Digits"}""", 50_000)]
    [InlineData(
        """{"type": "Split", "behavior": "Isolated", "pattern": {"Regex": "((a?){9999}){9999}"}}""",
        1
    )]
    public void A_tokenizer_that_would_exhaust_the_stack_or_heap_is_rejected(string step, int count)
    {
        Parse("""{"type": "Digits"}""");
        Assert.Throws<InvalidInputException>(() =>
            Parse(string.Join(',', Enumerable.Repeat(step, count)))
        );

        static TextTokenizer Parse(string steps) =>
            TextTokenizer.Parse(
                $$"""{"pre_tokenizer": {"type": "Sequence", "pretokenizers": [{{steps}}]}, "model": {"unk_id": 0, "vocab": [["a", 0]]} }"""
            );
    }
}
