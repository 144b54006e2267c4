namespace OrleansMl.TestSupport.Operations;

/// <summary>Fails the n-th durable effect (a state write, a catalog row, a reference, a fence), before or after it took place.</summary>
public sealed class FaultPlan
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, int> _each = [];
    private readonly Dictionary<string, string> _struckEach = [];
    private int _failAt;
    private bool _after;

    /// <summary>Effects since the plan was armed.</summary>
    public int Effects { get; private set; }

    public bool Struck { get; private set; }

    /// <summary>The name of the effect that failed.</summary>
    public string StruckAt { get; private set; } = "nothing";

    /// <summary>Only effects of which the name contains this count; null: all.</summary>
    public string? Only { get; private set; }

    /// <summary>All counted effects fail while set.</summary>
    public bool Down { get; set; }

    public void Arm(int failAt, bool after, string? only = null)
    {
        lock (_gate)
        {
            (_failAt, _after, Only) = (failAt, after, only);
            Effects = 0;
            Struck = false;
        }
    }

    public void Disarm() => Arm(0, false);

    /// <summary>Fails one effect in each of several concurrent operations, separately from <see cref="Arm"/>.</summary>
    /// <param name="effects">Which effect fails of those whose name contains the key, from 1. No key may be part of another.</param>
    /// <param name="after">Whether they fail after they took place.</param>
    public void ArmEach(IReadOnlyDictionary<string, int> effects, bool after)
    {
        lock (_gate)
        {
            (_failAt, _after, Only) = (0, after, null);
            _each.Clear();
            _struckEach.Clear();
            foreach (var (key, effect) in effects)
                _each.Add(key, effect);
        }
    }

    /// <summary>What <see cref="ArmEach"/> struck, by key.</summary>
    public IReadOnlyDictionary<string, string> StruckEach()
    {
        lock (_gate)
            return new Dictionary<string, string>(_struckEach);
    }

    public async Task ApplyAsync(string name, Func<Task> effect)
    {
        var fails = false;
        lock (_gate)
        {
            if (Only is null || name.Contains(Only, StringComparison.Ordinal))
            {
                if (Down)
                    throw new IOException($"injected: {name} is down");
                fails = ++Effects == _failAt;
                if (fails)
                    (Struck, StruckAt) = (true, $"{name}, effect {Effects}");
            }
            if (
                _each.Keys.FirstOrDefault(key => name.Contains(key, StringComparison.Ordinal))
                    is { } one
                && --_each[one] == 0
            )
            {
                _struckEach[one] = name;
                fails = true;
            }
        }
        if (fails && !_after)
            throw new IOException($"injected before {name}");
        await effect();
        if (fails)
            throw new IOException($"injected after {name}");
    }
}
