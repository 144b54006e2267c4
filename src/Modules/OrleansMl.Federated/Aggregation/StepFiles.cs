using OrleansMl.Core.Averaging;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Aggregation;

/// <summary>The weights and strategy state files that the server step reads and writes, window by window.</summary>
internal sealed class StepFiles : IDisposable
{
    private const string BaseName = "base.safetensors";
    private const string StateName = "state.safetensors";

    private readonly UpdateLayout _layout;
    private readonly IReadOnlyList<StrategySlot> _slots;
    private readonly int _strategySlots;
    private readonly SafetensorsSource _oldBase;
    private readonly SafetensorsTarget _newBase;
    private readonly SafetensorsEntry[] _oldWeights;
    private readonly SafetensorsEntry[] _newWeights;
    private readonly SafetensorsEntry[] _forDevices = [];
    private readonly int _slotForDevices = -1;
    private readonly SafetensorsSource? _oldState;
    private readonly SafetensorsTarget? _newState;
    private readonly SafetensorsEntry[][] _oldSlots;
    private readonly SafetensorsEntry[][] _newSlots;

    public StepFiles(RoundInput input, IServerStrategy strategy)
    {
        _layout = input.Layout;
        _slots = [.. strategy.Slots, .. input.Correlated?.Buffers ?? []];
        _strategySlots = strategy.Slots.Count;
        Base = Path.Combine(input.Folder, BaseName);
        try
        {
            _oldBase = SafetensorsSource.Open(input.Base);
            _oldWeights = WeightsFile.Find(_oldBase.Header, _layout, SafetensorsType.F32);
            _slotForDevices = _slots.ToList().FindIndex(static s => s.ForDevices);
            _newBase = CreateBase();
            _newWeights = WeightsFile.Find(_newBase.Header, _layout, SafetensorsType.F32);
            if (_slotForDevices >= 0)
                _forDevices = WeightsFile.Find(
                    _newBase.Header,
                    _layout,
                    SafetensorsType.F32,
                    UpdateFile.Prefix(1)
                );
            CopyOthers();
            if (_slots.Count > 0)
            {
                State = Path.Combine(input.Folder, StateName);
                _oldState = input.State is null ? null : SafetensorsSource.Open(input.State);
                _newState = SafetensorsTarget.Create(
                    State,
                    _slots.SelectMany(slot =>
                        _layout.Tensors.Select(t =>
                            ($"{slot.Name}/{t.Name}", SafetensorsType.F64, t.Shape)
                        )
                    )
                );
            }
            _oldSlots = FindSlots(_oldState?.Header);
            _newSlots = FindSlots(_newState?.Header);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>Path of the new weights.</summary>
    public string Base { get; }

    /// <summary>Path of the strategy's new state, or null if it is stateless.</summary>
    public string? State { get; }

    /// <summary>Reads a window of the weights, and the same window of each state slot, concatenated.</summary>
    public void Read(long offset, Span<float> weights, Span<double> slots)
    {
        WeightsFile.Read(_oldBase, _oldWeights, _layout, offset, weights);
        ReadSlots(0, offset, weights.Length, slots);
    }

    /// <summary>Adds correlated noise to a window of the sums, and stores that window of its buffers.</summary>
    public void AddNoise(CorrelatedSumNoise noise, long offset, Span<long> sums)
    {
        var buffers = new double[sums.Length * noise.Buffers.Count];
        ReadSlots(_strategySlots, offset, sums.Length, buffers);
        noise.Add(sums, buffers);
        WriteSlots(_strategySlots, offset, sums.Length, buffers);
    }

    /// <summary>Writes a window, then reuses <paramref name="weights"/> as scratch space.</summary>
    public void Write(long offset, Span<float> weights, ReadOnlySpan<double> slots)
    {
        WeightsFile.Write<float>(_newBase, _newWeights, _layout, offset, weights);
        WriteSlots(0, offset, weights.Length, slots);
        if (_slotForDevices < 0)
            return;
        var shared = slots.Slice(_slotForDevices * weights.Length, weights.Length);
        for (var i = 0; i < shared.Length; i++)
            weights[i] = (float)shared[i];
        WeightsFile.Write<float>(_newBase, _forDevices, _layout, offset, weights);
    }

    public void Dispose()
    {
        _oldBase?.Dispose();
        _newBase?.Dispose();
        _oldState?.Dispose();
        _newState?.Dispose();
    }

    private void ReadSlots(int first, long offset, int count, Span<double> slots)
    {
        for (var i = 0; i < slots.Length / count; i++)
        {
            var slot = slots.Slice(i * count, count);
            if (_oldState is null)
                slot.Fill(_slots[first + i].Start);
            else
                WeightsFile.Read(_oldState, _oldSlots[first + i], _layout, offset, slot);
        }
    }

    private void WriteSlots(int first, long offset, int count, ReadOnlySpan<double> slots)
    {
        for (var i = 0; i < slots.Length / count; i++)
            WeightsFile.Write(
                _newState!,
                _newSlots[first + i],
                _layout,
                offset,
                slots.Slice(i * count, count)
            );
    }

    private SafetensorsTarget CreateBase()
    {
        var old = _oldBase.Header;
        if (
            _slotForDevices < 0
            || _layout.Tensors.All(t => _oldBase.Find(UpdateFile.Prefix(1) + t.Name) is not null)
        )
            return SafetensorsTarget.Create(Base, _oldBase);
        return SafetensorsTarget.Create(
            Base,
            old.Entries.Select(static e => (e.Name, e.Type, e.Shape))
                .Concat(
                    _layout.Tensors.Select(static t =>
                        (UpdateFile.Prefix(1) + t.Name, SafetensorsType.F32, t.Shape)
                    )
                ),
            old.Metadata
        );
    }

    /// <summary>Copies the tensors that the step does not write, such as device-local tensors and batch counters.</summary>
    private void CopyOthers()
    {
        var written = _newWeights.Concat(_forDevices).ToHashSet();
        foreach (var entry in _newBase.Header.Entries.Where(e => !written.Contains(e)))
            WeightsFile.Copy(_oldBase, _oldBase.Find(entry.Name)!, _newBase, entry);
    }

    private SafetensorsEntry[][] FindSlots(SafetensorsHeader? header) =>
        header is null
            ? []
            :
            [
                .. _slots.Select(slot =>
                    WeightsFile.Find(header, _layout, SafetensorsType.F64, slot.Name + "/")
                ),
            ];
}
