using OrleansMl.Contracts.Federated;
using static System.FormattableString;

namespace OrleansMl.Updates.Secure;

/// <summary>
/// The server side of secure aggregation for one group (Bonawitz et al. 2017; neighbor graph from Bell et al. 2020). Uses no I/O or
/// randomness: its state follows from the messages and closed steps, so <see cref="Restore"/> reproduces it on another silo. Persist each
/// message before applying it, and each step's close before revealing anything derived from it, so that the server can never request both kinds
/// of share for one device. Not thread-safe.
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

    // Runs a trial agreement with each incoming key to reject low-order points immediately.
    private readonly IAgreementKey _probe;
    private SecureRoster? _roster;

    /// <summary>Creates a server with the first step open.</summary>
    /// <param name="group">The group parameters, as sent to the devices.</param>
    /// <param name="agreement">The key agreement, or null for <see cref="X25519Agreement"/>.</param>
    /// <param name="proofs">In active mode, rejects invalid signatures on arrival. If null, devices detect them and abort.</param>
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

    /// <summary>The step that accepts messages, or null if all are closed or the round failed.</summary>
    public SecureStep? Open =>
        _closed.Count == _steps.Length || Failure is not null ? null : _steps[_closed.Count];

    /// <summary>The reason the round cannot continue, or null.</summary>
    public string? Failure => _closed.Count > 0 ? _closed[^1].Failure : null;

    /// <summary>Restores a server from stored messages, in any order.</summary>
    /// <param name="group">The original group parameters.</param>
    /// <param name="messages">The stored messages.</param>
    /// <param name="closed">How many steps were closed.</param>
    /// <param name="agreement">The key agreement, as for the constructor.</param>
    /// <param name="proofs">The signature verifier, as for the constructor.</param>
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

    /// <summary>Applies stored messages that this instance has not seen, since another silo may have coordinated the group in the meantime.</summary>
    /// <param name="messages">All stored messages, including known ones, in any order.</param>
    /// <param name="closed">The number of closed steps when the messages were read.</param>
    public void CatchUp(
        IEnumerable<(SecureStep Step, long Device, ReadOnlyMemory<byte> Content)> messages,
        int closed
    )
    {
        var byStep = messages.ToLookup(message => message.Step);
        while (Open is { } step)
        {
            // An update can be withdrawn until its step closes. Its device then counts as a dropout, whose self mask stays secret.
            if (step is SecureStep.Update && _closed.Count < closed)
                _messages[(int)step].Clear();

            foreach (var (_, device, content) in byStep[step])
                Apply(step, device, content);
            if (_closed.Count >= closed)
                break;
            Close(step);
        }
    }

    /// <summary>How many devices took part in a step so far.</summary>
    public int Count(SecureStep step) => _messages[(int)step].Count;

    /// <summary>Returns the outcome that a message would have, without applying it.</summary>
    /// <param name="step">The message's step.</param>
    /// <param name="device">The sender.</param>
    /// <param name="content">The message as sent. Empty for <see cref="SecureStep.Update"/>, whose content is in the ledger.</param>
    /// <exception cref="InvalidDataException">The content isn't what the step expects; the message says why.</exception>
    public StepOutcome Judge(SecureStep step, long device, ReadOnlyMemory<byte> content) =>
        CheckMessage(step, device, content, out _);

    /// <summary>Applies a message if <see cref="Judge(SecureStep, long, ReadOnlyMemory{byte})"/> accepts it.</summary>
    /// <exception cref="InvalidDataException">The content is invalid for the step.</exception>
    public StepOutcome Apply(SecureStep step, long device, ReadOnlyMemory<byte> content)
    {
        var outcome = CheckMessage(step, device, content, out var packet);
        if (outcome is StepOutcome.Accepted)
            _messages[(int)step][device] = new(content, packet);
        return outcome;
    }

    /// <summary>Checks whether a step is open and has all the messages that it needs.</summary>
    public bool IsComplete(SecureStep step)
    {
        if (step != Open)
            return false;
        var expected =
            _closed.Count == 0 ? _group.Size : _messages[(int)_steps[_closed.Count - 1]].Count;
        return _messages[(int)step].Count >= expected
            || (step is SecureStep.Unmask && Shortage() is null);
    }

    /// <summary>Closes the open step, dropping devices that have not responded. Closing it again returns the original result.</summary>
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
        var closed = new ClosedStep(step, devices, FindFailureReason(step, devices));
        if (step is SecureStep.Keys && closed.Failure is null)
            _roster = new SecureRoster(_group, Packets(step), devices);
        _closed.Add(closed);
        return closed;
    }

    /// <inheritdoc/>
    public void Dispose() => _probe.Dispose();

    private StepOutcome CheckMessage(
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
        {
            packet = SecurePacket.Read(content);
            Check(step, device, packet);
        }
        return StepOutcome.Accepted;
    }

    private string? FindFailureReason(SecureStep step, long[] devices)
    {
        if (step is SecureStep.Unmask)
            return Shortage();
        var min = step switch
        {
            SecureStep.Keys => SecureGroup.Least,
            SecureStep.Consistency => _roster!.Limits.Threshold + 1,
            _ => _group.Survivors(_roster!.Devices.Length),
        };
        return devices.Length >= min
            ? null
            : Invariant(
                $"{_group.Name}: only {devices.Length} devices remain after the step {step}, but at least {min} are required. No updates were revealed."
            );
    }

    private Dictionary<long, SecurePacket> Packets(SecureStep step) =>
        _messages[(int)step].ToDictionary(m => m.Key, m => m.Value.Packet!);

    private readonly record struct Message(ReadOnlyMemory<byte> Content, SecurePacket? Packet);
}
