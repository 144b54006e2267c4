namespace OrleansMl.Contracts.Serving;

/// <summary>The kind of device on which a model's versions are served.</summary>
public enum ServingDevice
{
    /// <summary>The CPU.</summary>
    Cpu,

    /// <summary>Any GPU, except for trees and models under 1 MiB, which stay on the CPU.</summary>
    Auto,

    /// <summary>An NVIDIA GPU, through CUDA.</summary>
    Cuda,

    /// <summary>A GPU of any vendor, through WebGPU.</summary>
    Webgpu,
}
