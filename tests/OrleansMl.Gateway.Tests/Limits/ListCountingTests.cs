using System.Text;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Tests.Limits;

public sealed class ListCountingTests
{
    private const int Max = ListLimits.MaxItems;

    [Fact]
    public void A_list_of_the_limit_passes_and_a_longer_one_is_named()
    {
        Assert.Null(Check($$"""{"user":"a","exclude":{{List(Max)}},"top":1}"""));
        Assert.StartsWith("exclude: ", Check($$"""{"user":"a\\","exclude":{{List(Max + 1)}}}"""));
        Assert.StartsWith("known: ", Check($$"""{"known":["x",{{List(Max + 1)}}]}"""));
    }

    [Fact]
    public void Commas_and_brackets_in_a_string_are_no_list() =>
        Assert.Null(Check($$"""{"text":"\"{{List(Max + 1)}}"}"""));

    [Fact]
    public void Many_short_lists_count_together_unless_they_are_rows()
    {
        var body = $$"""{"instances":{{List(2_000, List(1_000))}}}""";

        Assert.Contains("2,000,000 items in all", Check(body));
        Assert.Null(Check(body, BodyContent.Rows));
    }

    [Fact]
    public void Rows_and_the_lists_inside_them_have_limits_too()
    {
        Assert.NotNull(Check($$"""{"instances":{{List(Max + 1)}}}""", BodyContent.Rows));
        Assert.Null(Check(List(10_000, List(30)), BodyContent.Rows));
        Assert.NotNull(Check(List(10_001, List(30)), BodyContent.Rows));
        Assert.NotNull(Check($"[{List(ListLimits.MaxItemsInRow + 1)}]", BodyContent.Rows));
    }

    [Fact]
    public void A_higher_limit_on_instances_raises_the_limit() =>
        Assert.Null(Check(List(Max + 1), maxInstances: Max + 1));

    [Theory]
    [InlineData("]]}", "")]
    [InlineData("\"", "\\")]
    [InlineData("[\"", "")]
    public void Malformed_bodies_are_left_to_the_parser(string start, string end) =>
        Assert.Null(Check(start + new string(',', Max) + end));

    private static string List(int count, string item = "0") =>
        $"[{string.Join(',', Enumerable.Repeat(item, count))}]";

    private static string? Check(
        string json,
        BodyContent content = BodyContent.Document,
        int maxInstances = 10_000
    )
    {
        try
        {
            ListLimits.Check(Encoding.UTF8.GetBytes(json), content, maxInstances);
            return null;
        }
        catch (RequestException error)
        {
            return error.Message;
        }
    }
}
