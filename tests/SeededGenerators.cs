using CsCheck;

namespace OrleansMl.Tests;

/// <summary>Makes property tests repeatable. CsCheck's own seed fixes only the first case of a sample.</summary>
internal static class SeededGenerators
{
    /// <summary>Generates the same cases in every run. With <c>OML_TEST_RANDOM=1</c>, generates new cases instead.</summary>
    public static Gen<T> Seeded<T>(this Gen<T> generator) =>
        Environment.GetEnvironmentVariable("OML_TEST_RANDOM") == "1"
            ? generator
            : new SeededGenerator<T>(generator);

    private sealed class SeededGenerator<T>(Gen<T> generator) : Gen<T>
    {
        private readonly Lock _lock = new();
        private readonly PCG _random = new(1, 0x9E3779B97F4A7C15);

        public override T Generate(PCG pcg, Size? min, out Size size)
        {
            lock (_lock)
                return generator.Generate(_random, min, out size);
        }
    }
}
