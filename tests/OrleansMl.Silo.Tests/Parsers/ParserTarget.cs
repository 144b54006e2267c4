using OrleansMl.Silo.Tests.Serving.Fuzzing;

namespace OrleansMl.Silo.Tests.Parsers;

/// <summary>A parser and the generator of its inputs.</summary>
internal abstract class ParserTarget
{
    public abstract string Name { get; }

    /// <summary>The most CPU time of one input.</summary>
    public virtual TimeSpan TimeLimit => TimeSpan.FromSeconds(5);

    public abstract byte[] Generate(FuzzRandom random);

    /// <summary>Parses an input and uses the result. It may throw only the exception that the gateway turns into 400.</summary>
    /// <param name="input">The input.</param>
    /// <param name="path">A file with the input, in a scratch folder.</param>
    /// <param name="random">Draws the data for the result.</param>
    public abstract void Run(byte[] input, string path, FuzzRandom random);
}
