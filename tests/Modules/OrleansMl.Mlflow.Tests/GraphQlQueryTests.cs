using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Mlflow.GraphQl;

namespace OrleansMl.Mlflow.Tests;

public sealed class GraphQlQueryTests
{
    [Theory]
    [InlineData("query Runs")]
    [InlineData("query")]
    [InlineData("mutation")]
    public void Arguments_become_JSON_with_variables_and_defaults_filled_in(string operation)
    {
        var query = $$"""
            {{operation}}($given: ID! = "unused", $size: [Int!] = [5]) @component(name: "page") {
                # A comment.
                runs: search(input: {id: $given, size: $size, unset: $unset, view: ALL, text: "a\n\u00e9",
                    others: [-1, 2.5e3, true, null, [], {}]}) { name }
            }
            """;

        var field = Assert.Single(GraphQlQuery.Read(query, new() { ["given"] = "7" }));

        var expected = JsonNode.Parse(
            """{"id":"7","size":[5],"unset":null,"view":"ALL","text":"a\né","others":[-1,2500,true,null,[],{}]}"""
        );
        Assert.True(JsonNode.DeepEquals(expected, field.Arguments["input"]), $"{field.Arguments}");
        Assert.Equal(
            ("search", "runs", "name"),
            (field.Name, field.Alias, Assert.Single(field.Selections).Name)
        );
    }

    [Theory]
    [InlineData("query @component(name: \"page\") { a }")]
    [InlineData("query { a }")]
    [InlineData("{ a }")]
    public void An_operation_needs_no_name(string query) =>
        Assert.Single(GraphQlQuery.Read(query, []));

    [Theory]
    [InlineData("", "exactly one")]
    [InlineData("{ a } { b }", "exactly one")]
    [InlineData("subscription { a }", "exactly one")]
    [InlineData("{ ...F } fragment F on T { a }", "fragments are not supported")]
    [InlineData("{ ... on T { a } }", "fragments are not supported")]
    [InlineData("{ a @skip(if: true) }", "'@skip' is not supported")]
    [InlineData("{ a", "line 1, column 4")]
    [InlineData("{ a(b: 01) }", "line 1")]
    [InlineData("{ a(b: \"\\u12", "line 1")]
    public void Unsupported_and_malformed_queries_are_rejected(string query, string message) =>
        AssertRejected(query, message);

    [Fact]
    public void A_query_may_reach_each_limit_but_not_exceed_it()
    {
        AssertLimit(10, "maximum depth", n => Repeat("{a", n) + Repeat("}", n));
        AssertLimit(10, "maximum depth", n => $"{{a(b: {Repeat("[", n)}{Repeat("]", n)})}}");
        AssertLimit(10, "root fields", n => $"{{{Repeat("a ", n)}}}");
        AssertLimit(10, "aliases", n => $"{{a{{{Repeat("b: c ", n)}}}}}");
        AssertLimit(1_000, "total selections", n => $"{{a{{{Repeat("b ", n - 1)}}}}}");
        AssertLimit(100_000, "characters", n => "{a}".PadRight(n));
    }

    [Theory]
    [InlineData("", "{a")]
    [InlineData("{a(b: ", "[")]
    [InlineData("{a(b: ", "{c:")]
    [InlineData("query($a: ", "[")]
    public void Deep_nesting_does_not_overflow_the_stack(string start, string level) =>
        AssertRejected(start + Repeat(level, 30_000), "maximum depth");

    private static void AssertLimit(int limit, string message, Func<int, string> query)
    {
        Assert.NotEmpty(GraphQlQuery.Read(query(limit), []));
        AssertRejected(query(limit + 1), message);
    }

    private static void AssertRejected(string query, string message) =>
        Assert.Contains(
            message,
            Assert.Throws<InvalidInputException>(() => GraphQlQuery.Read(query, [])).Message,
            StringComparison.Ordinal
        );

    private static string Repeat(string text, int count) =>
        string.Concat(Enumerable.Repeat(text, count));
}
