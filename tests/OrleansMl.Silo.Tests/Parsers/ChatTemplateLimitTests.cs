using OrleansMl.Contracts;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Updates.Tasks;

namespace OrleansMl.Silo.Tests.Parsers;

public sealed class ChatTemplateLimitTests
{
    [Theory]
    [InlineData(
        "{% set s = 'a' * 200000 %}{% for i in range(999) %}{% if s.0 %}{% endif %}{% endfor %}",
        "limit on time"
    )]
    [InlineData(
        "{% set s = 'a' * 200000 %}{% for i in range(999) %}{{ messages[0][s] }}{% endfor %}",
        "limit on time"
    )]
    [InlineData("{{ ('abcdefgh' * 1900000) | length }}", "limit on time")]
    [InlineData("{{ ('a' * 50000).strip('b' * 50000 ~ 'a') }}", "limit on time")]
    [InlineData("{% macro f() %}{{ f() }}{% endmacro %}{{ f() }}", "400 levels")]
    [InlineData("{% set n = namespace() %}{% set n.v = n %}{{ n | tojson }}", "400 levels")]
    [InlineData("{% set n = namespace() %}{% set n.v = n %}{{ n == n }}", "400 levels")]
    public void A_rendering_stops_at_its_limit(string source, string limit) =>
        Assert.Contains(
            limit,
            Assert.Throws<InvalidInputException>(() => Render(source)).Message,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("{{ range(none) | length }}")]
    [InlineData("{{ range(0, 3, none) | length }}")]
    [InlineData("{{ none is odd }}")]
    [InlineData("{% set n = none %}{% set n.v = 1 %}")]
    public void None_is_rejected_where_a_value_is_required(string source) =>
        Assert.Throws<InvalidInputException>(() => Render(source));

    [Theory]
    [InlineData("", "{% for a in [1] %}", "x", "{% endfor %}")]
    [InlineData("{% if 0 %}", "{% elif 0 %}", "{% else %}x{% endif %}", "")]
    [InlineData("{{ ", "0 if 0 else ", "'x' }}", "")]
    public void Nesting_has_a_fixed_limit(string start, string open, string middle, string close)
    {
        Assert.Equal("x", Nested(90));
        Assert.Throws<InvalidInputException>(() => Nested(101));
        Assert.Throws<InvalidInputException>(() => Nested(6_000));

        string Nested(int depth) =>
            Render(
                start
                    + string.Concat(Enumerable.Repeat(open, depth))
                    + middle
                    + string.Concat(Enumerable.Repeat(close, depth))
            );
    }

    [Fact]
    public void Strings_are_indexed_by_code_point() =>
        Assert.Equal(
            "3 😀 b b😀a 😀b a",
            Render(
                "{% set s = 'a😀b' %}{{ s | length }} {{ s.1 }} {{ s[-1] }} {{ s[::-1] }} {{ s[1:] }} {{ s | first }}{{ s[3] }}"
            )
        );

    [Fact]
    public void The_longest_conversation_fits_the_limits()
    {
        const string Source =
            "{% for m in messages %}{{ '<' + m.role + '>' + m.content.split('</think>')[-1] | trim + '.' }}{% endfor %}";
        Assert.Equal(1_000 * 1_007, Render(Source, messages: 1_000, length: 1_000).Length);
    }

    private static string Render(string source, int messages = 1, int length = 2)
    {
        var message = $$"""{"role": "user", "content": "{{new string('x', length)}}"}""";
        return new ChatTemplate(source, new Dictionary<string, string>()).RenderPrompt(
            Conversation.Parse($"[{string.Join(',', Enumerable.Repeat(message, messages))}]")!
        );
    }
}
