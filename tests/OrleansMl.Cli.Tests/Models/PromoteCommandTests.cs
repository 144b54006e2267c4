using System.Text.Json;
using OrleansMl.Client.Tests;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Cli.Tests.Models;

public sealed class PromoteCommandTests
{
    [Theory]
    [InlineData("churn", """{"model":"churn@latest"}""", true, 0)]
    [InlineData(
        "churn@8 --if any --when a --slice region --slice one=n=1 --canary 0.5,1 --hold 1m",
        """{"model":"churn@8","slices":{"region":"region","one":"n=1"},"if":"any","when":["a"],"canary":{"steps":[0.5,1],"hold":"1m"}}""",
        false,
        1
    )]
    public async Task The_options_become_the_task_and_a_rejection_exits_1(
        string arguments,
        string document,
        bool isPromoted,
        int code
    )
    {
        await using var gateway = await FakeGateway.StartAsync();
        var result = new PromotedVersion
        {
            Model = ModelVersionId.Parse("churn@8", provider: null),
            Alias = "champion",
            IsPromoted = isPromoted,
            Reason = "the reason",
        };
        var task = new WorkSnapshot
        {
            Id = "w",
            Phase = WorkPhase.Succeeded,
            Spec = new WorkSpec { Kind = "promote", Document = document },
            Result = JsonSerializer.Serialize(result, ContractsJson.Options),
        };
        gateway.OnJson("POST", "/api/v1/work/promote", task, 202);

        var run = await CliRun.Of(gateway, ["model", "promote", .. arguments.Split(' ')]);

        Assert.Equal(
            document,
            Assert.Single(gateway.Requests, request => request.Method == "POST").Text
        );
        Assert.Equal(code, run.Code);
        Assert.EndsWith("promoted to 'champion': the reason\n", run.Out, StringComparison.Ordinal);
    }
}
