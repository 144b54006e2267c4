namespace OrleansMl.Core.Federated.Selection;

/// <summary>What a device can do beside plain updates of 32-bit floats. A task is given only to a device that can do all that its plan asks.</summary>
[Flags]
public enum DeviceCapabilities
{
    /// <summary>Nothing more.</summary>
    None = 0,

    /// <summary><c>int8</c>: updates of 8 bits a value.</summary>
    Int8 = 1,

    /// <summary><c>int4</c>: of 4 bits.</summary>
    Int4 = 2,

    /// <summary><c>top_k</c>: of the largest values.</summary>
    TopK = 4,

    /// <summary><c>random_mask</c>: of values at drawn places.</summary>
    RandomMask = 8,

    /// <summary><c>secure</c>: masked updates.</summary>
    Secure = 16,

    /// <summary><c>control</c>: SCAFFOLD's control variates, which it keeps between rounds.</summary>
    Control = 32,

    /// <summary><c>noise</c>: clips its update and adds noise itself.</summary>
    Noise = 64,

    /// <summary><c>secure_active</c>: masked updates, with a key of its own that an authority other than the server certified.</summary>
    SecureActive = 128,

    /// <summary><c>clusters</c>: chooses among several models the one that fits its examples best.</summary>
    Clusters = 256,

    /// <summary><c>graph</c>: runs the job's ONNX training graph.</summary>
    Graph = 512,
}
