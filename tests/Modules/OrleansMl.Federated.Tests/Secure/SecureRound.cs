using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Tests.Secure;

/// <summary>A fleet and its server, step by step.</summary>
internal sealed class SecureRound(SecureFleet fleet) : IDisposable
{
    private long[] _members = [.. fleet.Devices];

    public SecureRound(SecureGroup group, int elements, Authority? authority = null)
        : this(new SecureFleet(group, elements, group.Active ? authority : null)) { }

    public SecureFleet Fleet { get; } = fleet;

    public SecureServer Server { get; } = new(fleet.Group);

    public Dictionary<long, byte[]> Updates { get; } = [];

    /// <summary>Runs a step with the first <paramref name="count"/> remaining devices; the rest drop out.</summary>
    public ClosedStep Run(SecureStep step, int count, Func<long, byte[], byte[]>? change = null)
    {
        // Dropouts are spread over the neighbor ring, which is independent of the list's order.
        _members = _members[..count];
        var messages = new byte[count][];
        Parallel.For(0, count, i =>
            messages[i] = Message(step, _members[i], Answer(step, _members[i]))
        );
        for (var i = 0; i < count; i++)
        {
            var message = change?.Invoke(_members[i], messages[i]) ?? messages[i];
            if (step is SecureStep.Update)
                (Updates[_members[i]], message) = (message, []);
            Assert.Equal(StepOutcome.Accepted, Server.Apply(step, _members[i], message));
        }
        return Server.Close(step);
    }

    public RingSum Sum() => Fleet.Sum(Updates.Values);

    public void Dispose()
    {
        Server.Dispose();
        Fleet.Dispose();
    }

    private byte[] Answer(SecureStep step, long device) =>
        step is SecureStep.Keys ? [] : Server.AnswerFor(device, step)!;

    private byte[] Message(SecureStep step, long device, byte[] answer) =>
        step switch
        {
            SecureStep.Keys => Fleet[device].Keys(),
            SecureStep.Shares => Fleet[device].Shares(answer),
            SecureStep.Update => Fleet.Masked(device, answer),
            SecureStep.Consistency => Fleet[device].Consistency(answer),
            _ => Fleet[device].Unmask(answer),
        };
}
