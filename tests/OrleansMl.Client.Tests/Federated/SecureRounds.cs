using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Client.Tests.Federated;

/// <summary>A gateway with one secure round: the real server's side of the protocol behind its routes, without a cluster.</summary>
internal sealed class SecureRounds : IAsyncDisposable
{
    private const string Root = "/fl/v1/tasks/t1";
    private const string Group = "phones/1/0";

    private readonly Lock _gate = new();
    private readonly FakeRounds _rounds;
    private readonly SecureServer _server;
    private readonly RingSum _sum;
    private readonly long _elements;

    private SecureRounds(FakeRounds rounds, DevicePlan plan, int devices)
    {
        _rounds = rounds;
        rounds.Plan = plan;
        _elements = MaskedUpdate.ElementsOf(FakeRounds.Layout, UpdateCodecs.Create(plan.Update));
        _sum = new RingSum(_elements, plan.Secure!.RingBits);
        _server = new SecureServer(SecureGroup.Of(plan.Secure, Group, devices));
    }

    public Uri Address => _rounds.Gateway.Address;

    public List<byte[]> Updates { get; } = [];

    /// <summary>Alters the server's response for a step.</summary>
    public Func<SecureStep, byte[], byte[]> Tell { get; set; } = static (_, answer) => answer;

    public static async Task<SecureRounds> StartAsync(
        int devices,
        Func<DevicePlan, DevicePlan>? change = null
    )
    {
        var rounds = await FakeRounds.StartAsync();
        var plan = rounds.Plan with { Secure = new SecureSpec() };
        var secure = new SecureRounds(rounds, change?.Invoke(plan) ?? plan, devices);
        rounds
            .Gateway.On("POST", "/fl/v1/devices", (context, count) =>
                FakeGateway.Json(
                    context,
                    FakeRounds.Registered($"omld_{count}") with
                    {
                        Device = count,
                    }
                )
            )
            .On("POST", "/fl/v1/check-in", (context, _) => rounds.OfferAsync(context, 1, Group))
            .On("PUT", $"{Root}/update", (context, _) => secure.TakeUpdateAsync(context));
        foreach (var step in Enum.GetValues<SecureStep>())
        {
            var path = $"{Root}/steps/{step.ToString().ToLowerInvariant()}";
            rounds
                .Gateway.On("PUT", path, (context, _) => secure.TakeAsync(context, step))
                .On("GET", path, (context, _) => secure.AnswerAsync(context, step));
        }
        return secure;
    }

    /// <summary>Unmasks the sum of the updates; its last element is the total weight.</summary>
    public long[] Unmask()
    {
        _sum.Unmask(_server.Unmask());
        var values = new long[_elements];
        _sum.Read(0, values);
        return values;
    }

    public ValueTask DisposeAsync()
    {
        _server.Dispose();
        return _rounds.DisposeAsync();
    }

    private static long DeviceOf(HttpContext context) =>
        long.Parse(
            context.Request.Headers.Authorization.ToString()["Bearer omld_".Length..],
            System.Globalization.CultureInfo.InvariantCulture
        );

    private async Task TakeAsync(HttpContext context, SecureStep step)
    {
        var message = Body(context);
        lock (_gate)
            Apply(step, DeviceOf(context), message);
        await context.Response.CompleteAsync();
    }

    private async Task TakeUpdateAsync(HttpContext context)
    {
        var file = Body(context);
        using var update = MaskedUpdate.Open(file, _elements, _rounds.Plan.Secure!.RingBits);
        lock (_gate)
        {
            update.AddTo(_sum);
            Updates.Add(file);
            Apply(SecureStep.Update, DeviceOf(context), default);
        }
        await FakeGateway.Json(context, new UpdateResponse { Round = 1 });
    }

    private void Apply(SecureStep step, long device, ReadOnlyMemory<byte> message)
    {
        Assert.Equal(StepOutcome.Accepted, _server.Apply(step, device, message));
        if (_server.Count(step) == _server.Count(SecureStep.Keys) && _server.IsComplete(step))
            _server.Close(step);
    }

    private async Task AnswerAsync(HttpContext context, SecureStep step)
    {
        byte[]? answer;
        lock (_gate)
            answer = _server.AnswerFor(DeviceOf(context), step);
        if (answer is null)
            await FakeGateway.Json(context, new { retryAfterSeconds = 0 }, 202);
        else
            await context.Response.Body.WriteAsync(Tell(step, answer), context.RequestAborted);
    }

    private static byte[] Body(HttpContext context) =>
        ((MemoryStream)context.Request.Body).ToArray();
}
