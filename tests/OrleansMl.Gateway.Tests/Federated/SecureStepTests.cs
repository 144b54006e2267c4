using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Gateway.Tests.Operations;

namespace OrleansMl.Gateway.Tests.Federated;

public sealed class SecureStepTests(GatewayCluster cluster)
{
    private static readonly byte[] Message = "sealed"u8.ToArray();

    [Fact]
    public async Task A_device_learns_its_group_and_exchanges_messages_for_the_steps()
    {
        var steps = new ScriptedSteps();
        await using var world = await DeviceGateway.StartAsync(cluster, steps: steps);
        var (device, work) = await WorkAsync(world, new SecureSpec());
        Assert.Equal("phones/7/0", work.Group);

        Assert.Equal(200, (await PutAsync(world, device, work, "keys")).Status);
        var pending = await GetAsync(world, device, work, "shares");
        steps.Needed = step => System.Text.Encoding.UTF8.GetBytes($"for {step}");
        var answer = await GetAsync(world, device, work, "shares");

        var (sender, sent, message) = Assert.Single(steps.Sent);
        Assert.Equal((device.Device, "keys"), (sender, sent));
        Assert.Equal(Message, message);
        Assert.Equal((202, """{"retryAfterSeconds":0}"""), pending);
        Assert.Equal((200, "for shares"), answer);
    }

    [Fact]
    public async Task Rejections_of_a_step_have_their_status_and_code()
    {
        var steps = new ScriptedSteps();
        await using var world = await DeviceGateway.StartAsync(cluster, steps: steps);
        var (device, work) = await WorkAsync(world, new SecureSpec());

        foreach (
            var (rejection, status, code, reason) in ((string, int, string, string?)[])
                [
                    (UpdateRefusals.RoundClosed, 409, "round_closed", null),
                    (UpdateRefusals.Format, 422, "update_rejected", "format"),
                    (UpdateRefusals.Duplicate, 422, "update_rejected", "duplicate"),
                ]
        )
        {
            steps.Answer = new UpdateResponse { Refusal = rejection, Error = "why" };
            DeviceGateway.Rejected(
                await PutAsync(world, device, work, "unmask"),
                status,
                code,
                reason
            );
        }
        steps.Needed = static _ => throw new ConflictException("too few are left");
        DeviceGateway.Rejected(await GetAsync(world, device, work, "unmask"), 409, "conflict");
        // The masked update itself goes the way of all updates.
        DeviceGateway.Rejected(
            await PutAsync(world, device, work, "update"),
            400,
            "invalid_request"
        );
    }

    [Fact]
    public async Task A_plain_round_has_no_steps_and_no_group()
    {
        await using var world = await DeviceGateway.StartAsync(cluster, steps: new ScriptedSteps());
        var (device, work) = await WorkAsync(world, secure: null);

        Assert.Null(work.Group);
        DeviceGateway.Rejected(await PutAsync(world, device, work, "keys"), 400, "invalid_request");
    }

    private static async Task<(DeviceRegistered Device, CheckInResponse Work)> WorkAsync(
        DeviceGateway world,
        SecureSpec? secure
    )
    {
        var offer = Offers.Of("phones", 7, ArtifactId.Of(Message), Message.Length);
        var round = offer.Offer.Round;
        world.Open(
            offer with
            {
                Offer = offer.Offer with
                {
                    Round = round with { Plan = round.Plan with { Secure = secure } },
                },
            }
        );
        var device = await world.RegisterAsync();
        return (
            device,
            await world.CheckInAsync(device.Token, new CheckInRequest { Capabilities = ["secure"] })
        );
    }

    private static Task<(int Status, string Text)> PutAsync(
        DeviceGateway world,
        DeviceRegistered device,
        CheckInResponse work,
        string step
    ) =>
        world.SendAsync(
            device.Token,
            HttpMethod.Put,
            $"/fl/v1/tasks/{work.Task}/steps/{step}",
            new ByteArrayContent(Message)
        );

    private static Task<(int Status, string Text)> GetAsync(
        DeviceGateway world,
        DeviceRegistered device,
        CheckInResponse work,
        string step
    ) => world.SendAsync(device.Token, HttpMethod.Get, $"/fl/v1/tasks/{work.Task}/steps/{step}");
}
