namespace OrleansMl.Engines.Torch.Models;

/// <summary>LibTorch's default random generator belongs to the process, and the members of an ensemble may train on several threads.</summary>
internal static class SharedGenerator
{
    /// <summary>Held from seeding the generator to the last draw.</summary>
    public static Lock Lock { get; } = new();
}
