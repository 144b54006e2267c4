using System.Text.Json.Nodes;
using OrleansMl.Console.Models.Playground;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Console.Tests.Models;

public sealed class CallSnippetsTests
{
    [Fact]
    public void Values_are_literals_of_each_language()
    {
        var call = Of(
            new()
            {
                ["a\"b"] = "\\\n\r\u2028😀",
                ["gap"] = null,
                ["list"] = new JsonArray(true, 1.5),
            }
        );

        const string text = "\"\\\\\\n\\u000d\\u2028😀\"";
        Assert.Contains(
            $"\"a\\\"b\": {text},\n    \"gap\": None,\n    \"list\": [True, 1.5],",
            call.Python
        );
        Assert.Contains(
            $"[\"a\\\"b\"] = {text},\n    [\"gap\"] = null,\n    [\"list\"] = new object?[] {{ true, 1.5 }},",
            call.CSharp
        );
    }

    [Fact]
    public void A_large_row_is_read_from_a_file()
    {
        var call = Of(new() { ["text"] = new string('x', 5_000) });

        Assert.All([call.Curl, call.Python, call.CSharp], code =>
            Assert.Contains(CallSnippets.FileName, code)
        );
        Assert.DoesNotContain("xxx", call.Curl + call.Python + call.CSharp);
    }

    private static CallSnippets Of(JsonObject row) =>
        new("http://127.0.0.1:8080", new ModelVersionId("churn", 2), row, needsKey: false);
}
