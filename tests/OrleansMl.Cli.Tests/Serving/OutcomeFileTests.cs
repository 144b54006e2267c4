using System.Text.Json;
using OrleansMl.Client.Tests;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Cli.Tests.Serving;

public sealed class OutcomeFileTests
{
    [Theory]
    [InlineData("""[{"key":5002,"label":true},{"key":12345678901234567890,"actual":2.5}]""")]
    [InlineData(
        "{\"key\":5.002e3,\"label\":true}\r\n\r\n{\"key\":12345678901234567890,\"actual\":2.5}\n"
    )]
    [InlineData("key,label,actual\n5002,true,\n7,,\n12345678901234567890,,2.5\n")]
    [InlineData(";Key;Label;Actual\r\n0;\"5002\";true;\r\n1;12345678901234567890;;2.5")]
    [InlineData("sep=;\nkey;label;actual\n5002;true;NA\n12345678901234567890;;2,5")]
    public async Task Each_format_gives_the_same_outcomes(string file)
    {
        await using var gateway = await FakeGateway.StartAsync();

        await SendAsync(gateway, file);

        var sent = JsonElement.Parse(Assert.Single(gateway.Requests).Text).GetProperty("outcomes");
        Assert.Equal(
            ["5002", "12345678901234567890"],
            sent.EnumerateArray().Select(outcome => outcome.GetProperty("key").GetString())
        );
        Assert.Equal("true", sent[0].GetProperty("label").GetString());
        Assert.Equal(2.5, sent[1].GetProperty("actual").GetDouble());

        // With a new ID, a file that is sent again would label its keys' next cases.
        Assert.Null(sent[0].Deserialize<OutcomeReport>(ContractsJson.Options)!.Id);
    }

    [Theory]
    [InlineData("key,lable\n1,yes", "'label'")]
    [InlineData("key,key\n1,2", "repeated")]
    [InlineData("key,actual\n1,2\n2,many", "line 3, column 'actual'")]
    [InlineData("key,actual\n1,2,5", "line 2: expected 2 values")]
    [InlineData("key;actual\n1;2,5\n2;1.25", "line 3, column 'actual'")]
    [InlineData("key;actual\n1;1.234\n2;7", "--decimal-mark")]
    [InlineData("key\tactual\n1\t1,234", "--decimal-mark")]
    [InlineData("key,spans\n1,[", "line 2")]
    [InlineData("{\"key\":1,\"label\":1}\n{\"key\":[2]}", "line 2")]
    public async Task An_invalid_file_is_located_and_nothing_is_sent(string file, string expected)
    {
        await using var gateway = await FakeGateway.StartAsync();

        var run = await SendAsync(gateway, file);

        Assert.Contains(expected, run.Error, StringComparison.Ordinal);
        Assert.Empty(gateway.Requests);
    }

    [Theory]
    [InlineData("key;actual\n1;1.234\n2;2,5", 1234)]
    [InlineData("key;actual\n1;1.234\n2,5;2.5", 1.234)]
    [InlineData("key,actual\n1,1.234", 1.234)]
    [InlineData("key;actual\n1;1.234", 1234, "--decimal-mark", ",")]
    public async Task Another_number_or_the_option_decides_the_decimal_mark(
        string file,
        double expected,
        params string[] options
    )
    {
        await using var gateway = await FakeGateway.StartAsync();

        await SendAsync(gateway, file, options);

        var sent = JsonElement.Parse(Assert.Single(gateway.Requests).Text).GetProperty("outcomes");
        Assert.Equal(expected, sent[0].GetProperty("actual").GetDouble());
    }

    private static Task<CliRun> SendAsync(FakeGateway gateway, string file, params string[] options)
    {
        gateway.OnJson("POST", "/api/v1/models/shop/feedback", new { counted = 0 });
        return CliRun.Of(
            gateway,
            file,
            false,
            TestContext.Current.CancellationToken,
            ["model", "feedback", "shop", "--file", "-", .. options]
        );
    }
}
