namespace OrleansMl.Federated.Core.Selection;

/// <summary>A device's capabilities beyond plain 32-bit float updates. A device receives a task only if it has every capability that the plan requires.</summary>
[Flags]
public enum DeviceCapabilities
{
    None = 0,

    /// <summary><c>int8</c>: updates quantized to 8 bits per value.</summary>
    Int8 = 1,

    /// <summary><c>int4</c>: updates quantized to 4 bits per value.</summary>
    Int4 = 2,

    /// <summary><c>top_k</c>: sparse updates with the largest values.</summary>
    TopK = 4,

    /// <summary><c>random_mask</c>: sparse updates at random positions.</summary>
    RandomMask = 8,

    /// <summary><c>secure</c>: masked updates.</summary>
    Secure = 16,

    /// <summary><c>control</c>: keeps SCAFFOLD's control variates between rounds.</summary>
    Control = 32,

    /// <summary><c>noise</c>: clips its update and adds noise itself.</summary>
    Noise = 64,

    /// <summary><c>secure_active</c>: masked updates, with a device key certified by an authority other than the server.</summary>
    SecureActive = 128,

    /// <summary><c>clusters</c>: chooses among several models the one that fits its examples best.</summary>
    Clusters = 256,

    /// <summary><c>graph</c>: runs the job's ONNX training graph.</summary>
    Graph = 512,

    /// <summary><c>statistics</c>: has training examples whose columns it can count.</summary>
    Statistics = 1024,

    /// <summary><c>evaluation</c>: has held-out examples, and scores a model on them.</summary>
    Evaluation = 2048,

    /// <summary><c>measure_only</c>: cannot train now, and takes only evaluation and statistics tasks.</summary>
    MeasureOnly = 4096,

    /// <summary><c>takes_turns</c>: belongs to a simulation whose devices check in one after another, so none has to give way.</summary>
    TakesTurns = 1 << 16,
}
