using System.Net.Http.Headers;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Gateway.Tests.Operations;

namespace OrleansMl.Gateway.Tests.Federated;

public sealed class DeviceProtocolTests(GatewayCluster cluster)
{
    private static readonly byte[] Weights = "the weights of a round"u8.ToArray();
    private static readonly byte[] Update = "0123456789"u8.ToArray();

    [Fact]
    public async Task A_device_registers_takes_work_and_sends_its_update()
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        var device = await world.RegisterAsync();
        var idle = await world.CheckInAsync(device.Token);
        Assert.Null(idle.Task);
        Assert.InRange(idle.RetryAfterSeconds!.Value, 30, 90);
        Assert.NotEmpty(idle.Reason!);
        var round = await world.OpenAsync("phones", 7, Weights);

        var work = await world.CheckInAsync(device.Token);

        Assert.Equal(("phones", 7), (work.Job, work.Round));
        Assert.Equal((round.Base, (long)Weights.Length), (work.Base!.Sha256, work.Base.Bytes));
        Assert.Equal(round.Plan.Work, work.Plan!.Work);
        Assert.True(work.RemainingSeconds > 0);
        var weights = await world.SendAsync(
            device.Token,
            HttpMethod.Get,
            $"/fl/v1/tasks/{work.Task}/weights"
        );
        Assert.Equal((200, "the weights of a round"), weights);

        var (status, text) = await world.PutAsync(device.Token, work.Task!, Update);

        Assert.True(status == 200, text);
        Assert.Equal(
            (Weights.Length, Update.Length),
            world.Gateway.Services.GetRequiredService<WorldStepCounts>().Bytes
        );
        var answer = JsonElement.Parse(text);
        Assert.True(answer.GetProperty("accepted").GetBoolean());
        Assert.Equal(7, answer.GetProperty("round").GetInt32());
        var (task, body, bytes) = Assert.Single(world.Intake.Taken);
        Assert.Equal(
            ("phones", 7, 3, device.Device),
            (task.Job, task.Round, task.PlanRevision, task.Device)
        );
        Assert.Equal(ArtifactId.Of(Update), body.Content);
        Assert.Equal(Update, bytes);
        Assert.Null((await world.CheckInAsync(device.Token)).Task);
    }

    [Fact]
    public async Task The_same_secret_gives_the_same_device_identity()
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        var registration = new DeviceRegistration
        {
            Secret = DeviceGateway.NewSecret(),
            Labels = new Dictionary<string, string> { ["platform"] = "android" },
        };

        var first = await RegisterAsync(registration);
        var other = await RegisterAsync(registration with { Secret = DeviceGateway.NewSecret() });
        var again = await RegisterAsync(registration);

        Assert.Equal(first.Device, again.Device);
        Assert.NotEqual(first.Device, other.Device);
        Assert.Equal("android", (await world.LabelsAsync())["platform"]);

        Task<DeviceRegistered> RegisterAsync(DeviceRegistration ask) =>
            world.Gateway.SendAsync<DeviceRegistered>(
                HttpMethod.Post,
                "/fl/v1/devices",
                TestGateway.Json(ask)
            );
    }

    [Fact]
    public async Task A_check_in_waits_until_a_round_opens()
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        var device = await world.RegisterAsync();
        var answer = world.CheckInAsync(device.Token, new CheckInRequest { WaitSeconds = 60 });
        while (world.Selector.Waiting == 0)
            await Task.Yield();

        await world.OpenAsync("waited", 1, Weights);

        Assert.Equal("waited", (await answer).Job);
    }

    [Fact]
    public async Task A_device_that_lost_its_task_gets_the_same_again_and_its_plan()
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        var device = await world.RegisterAsync();
        await world.OpenAsync("again", 2, Weights);

        var first = await world.CheckInAsync(device.Token);
        var second = await world.CheckInAsync(device.Token);
        var plan = await world.SendAsync(
            device.Token,
            HttpMethod.Get,
            $"/fl/v1/tasks/{second.Task}/plan"
        );

        Assert.Equal(first.Task, second.Task);
        Assert.Equal(1, Assert.Single(world.Selector.Report()).Devices);
        Assert.Equal(
            first.Plan!.Work,
            JsonSerializer.Deserialize<DevicePlan>(plan.Text, ContractsJson.Options)!.Work
        );
    }

    [Fact]
    public async Task Weights_support_range_requests_and_conditional_requests()
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        var device = await world.RegisterAsync();
        var round = await world.OpenAsync("ranges", 1, Weights);
        var work = await world.CheckInAsync(device.Token);
        using var part = new HttpRequestMessage(
            HttpMethod.Get,
            $"/fl/v1/tasks/{work.Task}/weights"
        );
        part.Headers.Authorization = new AuthenticationHeaderValue("Bearer", device.Token);
        part.Headers.Range = new RangeHeaderValue(4, 10);
        using var known = new HttpRequestMessage(HttpMethod.Get, part.RequestUri);
        known.Headers.Authorization = part.Headers.Authorization;
        known.Headers.IfNoneMatch.Add(new EntityTagHeaderValue($"\"{round.Base}\""));

        using var some = await world.Gateway.Http.SendAsync(
            part,
            TestContext.Current.CancellationToken
        );
        using var none = await world.Gateway.Http.SendAsync(
            known,
            TestContext.Current.CancellationToken
        );

        Assert.Equal(206, (int)some.StatusCode);
        Assert.Equal($"\"{round.Base}\"", some.Headers.ETag!.Tag);
        Assert.Equal(
            "weights",
            await some.Content.ReadAsStringAsync(TestContext.Current.CancellationToken)
        );
        Assert.Equal(304, (int)none.StatusCode);
    }

    [Fact]
    public async Task An_interrupted_upload_resumes_where_it_stopped()
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        var (token, task) = await WorkAsync(world, "parts");
        var whole = ArtifactId.Of(Update);

        var first = await world.PutAsync(token, task, Update[..4], whole, "bytes 0-3/10");
        var told = await ReceivedAsync(world, token, task, whole);
        var misplaced = await world.PutAsync(token, task, Update[5..], whole, "bytes 5-9/10");
        var rest = await world.PutAsync(token, task, Update[4..], whole, "bytes 4-9/10");

        Assert.Equal(202, first.Status);
        Assert.Equal(4, JsonElement.Parse(first.Text).GetProperty("received").GetInt64());
        Assert.Equal("4", told);
        DeviceGateway.Rejected(misplaced, 416, "range_not_satisfiable");
        Assert.True(rest.Status == 200, rest.Text);
        Assert.Equal(Update, Assert.Single(world.Intake.Taken).Bytes);
        Assert.Empty(world.Gateway.SpooledFiles);
    }

    [Fact]
    public async Task An_update_is_not_uploaded_again_after_the_cluster_was_unavailable()
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        var (token, task) = await WorkAsync(world, "away");
        var whole = ArtifactId.Of(Update);
        var answer = world.Intake.Answer;
        world.Intake.Answer = _ => throw new UnavailableException("The database is away.");

        var rejected = await world.PutAsync(token, task, Update, whole, "bytes 0-9/10");
        world.Intake.Answer = answer;
        var told = await ReceivedAsync(world, token, task, whole);
        var again = await world.PutAsync(token, task, [], whole, "bytes */10");

        DeviceGateway.Rejected(rejected, 503, "unavailable");
        Assert.Equal("10", told);
        Assert.True(again.Status == 200, again.Text);
        Assert.Equal(Update, Assert.Single(world.Intake.Taken).Bytes);
    }

    [Fact]
    public async Task A_full_disk_is_reported_with_a_retry_time()
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        var (token, task) = await WorkAsync(world, "full");
        var answer = world.Intake.Answer;
        world.Intake.Answer = _ =>
            throw new IOException(
                "The store '/data/artifacts' took nothing.",
                new IOException("No space left on device", 28)
            );

        using var rejected = await world.RespondAsync(
            token,
            HttpMethod.Put,
            $"/fl/v1/tasks/{task}/update?sha256={ArtifactId.Of(Update)}",
            new ByteArrayContent(Update)
        );
        world.Intake.Answer = answer;
        var again = await world.PutAsync(token, task, Update);

        var text = await rejected.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        var error = DeviceGateway.Rejected(((int)rejected.StatusCode, text), 507, "storage_full");
        Assert.Contains("/data/artifacts", error.Error, StringComparison.Ordinal);
        Assert.True(rejected.Headers.RetryAfter?.Delta > TimeSpan.Zero);
        Assert.True(again.Status == 200, again.Text);
        Assert.Equal(Update, Assert.Single(world.Intake.Taken).Bytes);
    }

    [Fact]
    public async Task A_repeated_update_gets_the_first_response()
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        var (token, task) = await WorkAsync(world, "repeated");

        var first = await world.PutAsync(token, task, Update);
        world.Open();
        var second = await world.PutAsync(token, task, Update);

        Assert.Equal(200, first.Status);
        Assert.Equal(first, second);
        Assert.Single(world.Intake.Taken);
    }

    internal static async Task<(string Token, string Task)> WorkAsync(
        DeviceGateway world,
        string job
    )
    {
        var device = await world.RegisterAsync();
        await world.OpenAsync(job, 1, Weights);
        return (device.Token, (await world.CheckInAsync(device.Token)).Task!);
    }

    private static async Task<string> ReceivedAsync(
        DeviceGateway world,
        string token,
        string task,
        ArtifactId content
    )
    {
        using var answer = await world.RespondAsync(
            token,
            HttpMethod.Head,
            $"/fl/v1/tasks/{task}/update?sha256={content}"
        );
        Assert.Equal(200, (int)answer.StatusCode);
        return Assert.Single(answer.Headers.GetValues("OML-Received"));
    }
}
