using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Gateway.Tests.Operations;

namespace OrleansMl.Gateway.Tests.Federated;

/// <summary>Invalid requests are rejected with a reason and have no effect.</summary>
public sealed class DeviceRejectionTests(GatewayCluster cluster)
{
    private static readonly byte[] Update = "0123456789"u8.ToArray();

    [Fact]
    public async Task A_forged_token_is_rejected()
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        var device = await world.RegisterAsync();
        var forged = device.Token[..^1] + (device.Token[^1] == 'A' ? 'B' : 'A');

        foreach (var token in new[] { forged, "omld_", "omld_%%%", "nonsense", null })
            DeviceGateway.Rejected(
                await CheckInAsync(world, token),
                401,
                "unauthorized",
                "unknown"
            );
    }

    [Fact]
    public async Task An_expired_token_is_rejected_and_renewed_by_the_secret()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddYears(50));
        await using var world = await DeviceGateway.StartAsync(cluster, time: time);
        var ask = new DeviceRegistration { Secret = DeviceGateway.NewSecret() };
        var device = await RegisterAsync();
        time.Advance(TimeSpan.FromDays(8));

        DeviceGateway.Rejected(
            await CheckInAsync(world, device.Token),
            401,
            "unauthorized",
            "expired"
        );

        var renewed = await RegisterAsync();
        Assert.Equal(device.Device, renewed.Device);
        Assert.Equal(200, (await CheckInAsync(world, renewed.Token)).Status);

        Task<DeviceRegistered> RegisterAsync() =>
            world.Gateway.SendAsync<DeviceRegistered>(
                HttpMethod.Post,
                "/fl/v1/devices",
                TestGateway.Json(ask)
            );
    }

    [Fact]
    public async Task Another_devices_task_can_not_be_used()
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        var (_, task) = await DeviceProtocolTests.WorkAsync(world, "stolen");
        var thief = await world.RegisterAsync();

        foreach (var route in new[] { "plan", "weights" })
            DeviceGateway.Rejected(
                await world.SendAsync(thief.Token, HttpMethod.Get, $"/fl/v1/tasks/{task}/{route}"),
                403,
                "not_selected"
            );
        DeviceGateway.Rejected(
            await world.PutAsync(thief.Token, task, Update),
            403,
            "not_selected"
        );
        DeviceGateway.Rejected(
            await world.PutAsync(thief.Token, "AAAA", Update),
            403,
            "not_selected"
        );
        // A device token is not a valid task token.
        DeviceGateway.Rejected(
            await world.PutAsync(thief.Token, thief.Token[5..], Update),
            403,
            "not_selected"
        );
        Assert.Empty(world.Intake.Taken);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("bytes 0-9/10")]
    public async Task Bytes_with_another_hash_than_announced_are_rejected(string? range)
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        var (token, task) = await DeviceProtocolTests.WorkAsync(world, "damaged");

        var answer = await world.PutAsync(token, task, Update, ArtifactId.Of("other"u8), range);

        DeviceGateway.Rejected(answer, 422, "update_rejected", UpdateRefusals.Checksum);
        Assert.Empty(world.Intake.Taken);
        Assert.Empty(world.Gateway.SpooledFiles);
    }

    [Fact]
    public async Task An_oversized_update_is_rejected_before_it_is_read()
    {
        await using var world = await DeviceGateway.StartAsync(cluster, options =>
            options.MaxUpdateBytes = 9
        );
        var (token, task) = await DeviceProtocolTests.WorkAsync(world, "oversized");

        DeviceGateway.Rejected(await world.PutAsync(token, task, Update), 413, "body_too_large");
        DeviceGateway.Rejected(
            await world.PutAsync(token, task, Update[..1], null, "bytes 0-0/10"),
            413,
            "body_too_large"
        );
        DeviceGateway.Rejected(await world.PutAsync(token, task, []), 400, "invalid_request");
        Assert.Empty(world.Intake.Taken);
    }

    [Fact]
    public async Task A_truncated_update_changes_nothing()
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        var (token, task) = await DeviceProtocolTests.WorkAsync(world, "truncated");
        var address = world.Gateway.Http.BaseAddress!;
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(
            address.Host,
            address.Port,
            TestContext.Current.CancellationToken
        );
        await socket.SendAsync(
            Encoding.ASCII.GetBytes(
                $"PUT /fl/v1/tasks/{task}/update?sha256={ArtifactId.Of(Update)} HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer {token}\r\nContent-Length: 10\r\n\r\n01234"
            ),
            TestContext.Current.CancellationToken
        );
        socket.Shutdown(SocketShutdown.Send);

        Assert.DoesNotContain("accepted", await ReadToEndAsync(socket), StringComparison.Ordinal);
        Assert.Equal(200, (await world.PutAsync(token, task, Update)).Status);
        Assert.Equal(Update, Assert.Single(world.Intake.Taken).Bytes);
    }

    [Theory]
    [InlineData(UpdateRefusals.RoundClosed, 409, "round_closed", null)]
    [InlineData(UpdateRefusals.PlanOutdated, 409, "plan_outdated", null)]
    [InlineData(UpdateRefusals.NotSelected, 403, "not_selected", null)]
    [InlineData(UpdateRefusals.Duplicate, 422, "update_rejected", "duplicate")]
    [InlineData(UpdateRefusals.NotFinite, 422, "update_rejected", "not_finite")]
    [InlineData(UpdateRefusals.Shape, 422, "update_rejected", "shape")]
    public async Task A_rejection_by_the_round_has_its_reason_and_a_retry_time(
        string rejection,
        int status,
        string code,
        string? reason
    )
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        var (token, task) = await DeviceProtocolTests.WorkAsync(world, "refused");
        world.Intake.Answer = _ => new UpdateResponse { Refusal = rejection, Error = "Not so." };

        var error = DeviceGateway.Rejected(
            await world.PutAsync(token, task, Update),
            status,
            code,
            reason
        );

        Assert.Equal("Not so.", error.Error);
        using var answer = await world.RespondAsync(
            token,
            HttpMethod.Put,
            $"/fl/v1/tasks/{task}/update?sha256={ArtifactId.Of(Update)}",
            new ByteArrayContent(Update)
        );
        // A banned device gets no retry time.
        Assert.Equal(
            rejection != UpdateRefusals.NotSelected,
            answer.Headers.RetryAfter?.Delta >= TimeSpan.FromSeconds(1)
        );
    }

    [Fact]
    public async Task A_round_that_is_over_gives_no_weights()
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        var (token, task) = await DeviceProtocolTests.WorkAsync(world, "over");
        await world.OpenAsync("over", 2, Update);

        DeviceGateway.Rejected(
            await world.SendAsync(token, HttpMethod.Get, $"/fl/v1/tasks/{task}/weights"),
            409,
            "round_closed"
        );
    }

    [Fact]
    public async Task A_device_that_checks_in_too_often_is_throttled_but_never_kept_from_work()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddYears(50));
        await using var world = new DeviceGateway(
            await TestGateway.StartAsync(
                cluster,
                time: time,
                // As behind a local proxy. Anonymous callers get one request; devices are not anonymous.
                limit: limits =>
                    (limits.LimitLoopback, limits.AnonymousRequestsPerSecond) = (true, 0.1)
            )
        );
        var device = await world.RegisterAsync();
        for (var i = 0; i < 10; i++)
            await world.CheckInAsync(device.Token);

        using (
            var answer = await world.RespondAsync(
                device.Token,
                HttpMethod.Post,
                "/fl/v1/check-in",
                TestGateway.Json(new CheckInRequest())
            )
        )
        {
            Assert.Equal(429, (int)answer.StatusCode);
            Assert.Equal(1, answer.Headers.RetryAfter!.Delta!.Value.TotalSeconds);
        }

        await world.OpenAsync("quick", 1, Update);
        Assert.NotNull((await world.CheckInAsync(device.Token)).Task);
    }

    [Fact]
    public async Task A_quarantined_device_is_rejected_until_it_is_released()
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        var device = await world.RegisterAsync();
        var path = $"/api/v1/federated/devices/{device.Device}";

        Assert.Equal(
            200,
            (await world.SendAsync(null, HttpMethod.Post, $"{path}/quarantine")).Status
        );
        DeviceGateway.Rejected(await CheckInAsync(world, device.Token), 403, "not_selected");

        Assert.Equal(200, (await world.SendAsync(null, HttpMethod.Post, $"{path}/release")).Status);
        Assert.Equal(200, (await CheckInAsync(world, device.Token)).Status);
        DeviceGateway.Rejected(
            await world.SendAsync(null, HttpMethod.Post, "/api/v1/federated/devices/999/block"),
            404,
            "not_found"
        );
    }

    [Theory]
    [InlineData("""{"secret":"short"}""", 400)]
    [InlineData("""{"labels":{"platform":"android"}}""", 400)]
    [InlineData(
        """{"secret":"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA","labels":{"Not a name":"x"}}""",
        400
    )]
    [InlineData(
        """{"secret":"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA","labels":{"a":""}}""",
        400
    )]
    [InlineData("{", 400)]
    public async Task A_wrong_registration_registers_nothing(string json, int status)
    {
        await using var world = await DeviceGateway.StartAsync(cluster);

        var answer = await world.SendAsync(
            null,
            HttpMethod.Post,
            "/fl/v1/devices",
            TestGateway.Json(json)
        );

        Assert.True(answer.Status == status, answer.Text);
        Assert.Equal(0, await world.CountDevicesAsync());
    }

    private static Task<(int Status, string Text)> CheckInAsync(
        DeviceGateway world,
        string? token
    ) =>
        world.SendAsync(
            token,
            HttpMethod.Post,
            "/fl/v1/check-in",
            TestGateway.Json(new CheckInRequest())
        );

    // The server answers with an error or not at all, and ends the connection when it is done with the request.
    private static async Task<string> ReadToEndAsync(Socket socket)
    {
        var answer = new StringBuilder();
        var buffer = new byte[4096];
        try
        {
            int read;
            while (
                (read = await socket.ReceiveAsync(buffer, TestContext.Current.CancellationToken))
                > 0
            )
                answer.Append(Encoding.ASCII.GetString(buffer, 0, read));
        }
        catch (SocketException reset) when (reset.SocketErrorCode == SocketError.ConnectionReset)
        {
            answer.Append(" (reset)");
        }
        return answer.ToString();
    }
}
