using OrleansMl.Core.Federated.Secure;

namespace OrleansMl.Updates.Secure;

/// <summary>
/// The server's side of secure aggregation for one group (Bonawitz et al. 2017; neighbours by Bell et al. 2020). Does no I/O and draws
/// nothing: all that it knows follows from the messages and from which steps are closed, so <see cref="Restore"/> gives the same again on
/// another silo. Store a message before it is applied, and a step's end before anything that depends on it is told: then the server can
/// never ask for both kinds of share of one device. Not thread-safe.
/// </summary>
public sealed partial class SecureServer : IDisposable
{
    private readonly SecureGroup _group;
    private readonly IKeyAgreement _agreement;
    private readonly IDeviceProofs? _proofs;
    private readonly byte[] _context;
    private readonly SecureStep[] _steps;
    private readonly Dictionary<long, Message>[] _messages =
    [
        .. Enum.GetValues<SecureStep>().Select(_ => new Dictionary<long, Message>()),
    ];
    private readonly List<ClosedStep> _closed = [];

    // Agrees with every key that comes, so that one with which all agree on the same secret is refused at once.
    private readonly IAgreementKey _probe;
    private SecureRoster? _roster;

    /// <summary>Begins with the first step open.</summary>
    /// <param name="group">As the devices were told.</param>
    /// <param name="agreement">Null: <see cref="X25519Agreement"/>.</param>
    /// <param name="proofs">For the active mode: refuses false signatures where they come in. Null: the devices find them, and give up.</param>
    public SecureServer(
        SecureGroup group,
        IKeyAgreement? agreement = null,
        IDeviceProofs? proofs = null
    )
    {
        ArgumentNullException.ThrowIfNull(group);
        _group = group;
        _agreement = agreement ?? X25519Agreement.Instance;
        _proofs = proofs;
        _context = group.Context();
        _probe = _agreement.Open(_context);
        _steps = [.. group.Steps];
    }

    /// <summary>The step that takes messages; null: all are closed, or the round failed.</summary>
    public SecureStep? Open =>
        _closed.Count == _steps.Length || Failure is not null ? null : _steps[_closed.Count];

    /// <summary>Why the round can't go on; null: it can.</summary>
    public string? Failure => _closed.Count > 0 ? _closed[^1].Failure : null;

    /// <summary>A server as it was: from what was stored, in any order.</summary>
    /// <param name="group">The same.</param>
    /// <param name="messages">Step, device, content.</param>
    /// <param name="closed">How many steps were closed.</param>
    /// <param name="agreement">As for a new one.</param>
    /// <param name="proofs">As for a new one.</param>
    public static SecureServer Restore(
        SecureGroup group,
        IEnumerable<(SecureStep Step, long Device, ReadOnlyMemory<byte> Content)> messages,
        int closed,
        IKeyAgreement? agreement = null,
        IDeviceProofs? proofs = null
    )
    {
        var server = new SecureServer(group, agreement, proofs);
        server.CatchUp(messages, closed);
        return server;
    }

    /// <summary>Takes what was stored and isn't known here, as far as it goes: another silo may have led the group meanwhile.</summary>
    /// <param name="messages">All that are stored, the known ones too, in any order.</param>
    /// <param name="closed">How many steps were closed when they were read.</param>
    public void CatchUp(
        IEnumerable<(SecureStep Step, long Device, ReadOnlyMemory<byte> Content)> messages,
        int closed
    )
    {
        var byStep = messages.ToLookup(message => message.Step);
        while (Open is { } step)
        {
            foreach (var (_, device, content) in byStep[step])
                Apply(step, device, content);
            if (_closed.Count >= closed)
                break;
            Close(step);
        }
    }

    /// <summary>How many devices took part in a step so far.</summary>
    public int Count(SecureStep step) => _messages[(int)step].Count;

    /// <summary>What would become of a message; changes nothing.</summary>
    /// <param name="step">Its step.</param>
    /// <param name="device">Who sent it.</param>
    /// <param name="content">As the device sent it; empty for <see cref="SecureStep.Update"/>, whose content the ledger keeps.</param>
    /// <exception cref="InvalidDataException">The content isn't what the step expects; the message says why.</exception>
    public StepOutcome Judge(SecureStep step, long device, ReadOnlyMemory<byte> content) =>
        Judge(step, device, content, out _);

    /// <summary>Takes a message: what <see cref="Judge(SecureStep, long, ReadOnlyMemory{byte})"/> accepts counts from now on.</summary>
    /// <exception cref="InvalidDataException">As there.</exception>
    public StepOutcome Apply(SecureStep step, long device, ReadOnlyMemory<byte> content)
    {
        var outcome = Judge(step, device, content, out var packet);
        if (outcome is StepOutcome.Accepted)
            _messages[(int)step][device] = new(content, packet);
        return outcome;
    }

    /// <summary>Whether a step needs to wait no longer: nobody is missing, or its time is over.</summary>
    /// <param name="step">Which.</param>
    /// <param name="open">For how long it has been open.</param>
    public bool MayClose(SecureStep step, TimeSpan open)
    {
        if (step != Open)
            return false;
        var expected =
            _closed.Count == 0 ? _group.Size : _messages[(int)_steps[_closed.Count - 1]].Count;
        return _messages[(int)step].Count >= expected
            || open >= _group.StepTime
            || (step is SecureStep.Unmask && Shortage() is null);
    }

    /// <summary>Ends the open step. Who hasn't sent by now is gone. A closed step gives its first end again.</summary>
    /// <exception cref="InvalidOperationException">An earlier step is open.</exception>
    public ClosedStep Close(SecureStep step)
    {
        if (_closed.Find(closed => closed.Step == step) is { } before)
            return before;
        if (step != Open)
            throw new InvalidOperationException(
                $"Cannot close step '{step}' of secure aggregation, because that step is not in progress (current step: {Open?.ToString() ?? Failure ?? "nothing"})."
            );
        long[] devices = [.. _messages[(int)step].Keys.Order()];
        var closed = new ClosedStep(step, devices, WhyNot(step, devices));
        if (step is SecureStep.Keys && closed.Failure is null)
            _roster = new SecureRoster(_group, Packets(step), devices);
        _closed.Add(closed);
        return closed;
    }

    /// <inheritdoc/>
    public void Dispose() => _probe.Dispose();

    private StepOutcome Judge(
        SecureStep step,
        long device,
        ReadOnlyMemory<byte> content,
        out SecurePacket? packet
    )
    {
        packet = null;
        var place = Array.IndexOf(_steps, step);
        if (place < 0 || place > _closed.Count)
            return StepOutcome.TooEarly;
        if (_messages[(int)step].TryGetValue(device, out var before))
            return before.Content.Span.SequenceEqual(content.Span)
                ? StepOutcome.Repeated
                : StepOutcome.OtherContent;
        if (step != Open)
            return StepOutcome.Closed;
        if (place > 0 && !_messages[(int)_steps[place - 1]].ContainsKey(device))
            return StepOutcome.NotMember;
        if (step is not SecureStep.Update)
            Check(step, device, packet = SecurePacket.Read(content));
        return StepOutcome.Accepted;
    }

    private string? WhyNot(SecureStep step, long[] devices)
    {
        if (step is SecureStep.Unmask)
            return Shortage();
        var least = step switch
        {
            SecureStep.Keys => SecureGroup.Least,
            SecureStep.Consistency => _roster!.Limits.Threshold + 1,
            _ => _group.Survivors(_roster!.Devices.Length),
        };
        return devices.Length >= least
            ? null
            : $"{_group.Name}: only {devices.Length} devices remain after the step {step}, but at least {least} are required. No updates were revealed.";
    }

    private Dictionary<long, SecurePacket> Packets(SecureStep step) =>
        _messages[(int)step].ToDictionary(m => m.Key, m => m.Value.Packet!);

    private readonly record struct Message(ReadOnlyMemory<byte> Content, SecurePacket? Packet);
}
