namespace OrleansMl.Core.Features;

/// <summary>Creates and opens feature files. Implemented by OrleansMl.Data.</summary>
public interface IFeatureFiles
{
    /// <param name="events">The estimated number of events.</param>
    /// <param name="byContent">See <see cref="FeatureEvents"/>.</param>
    IFeatureFileWriter Create(FeatureLayout layout, long events, bool byContent);

    /// <summary>Opens a feature file, which is released once unreferenced. The file may be deleted while open.</summary>
    /// <exception cref="InvalidDataException">The file is not a feature file.</exception>
    IFeatureFile Open(string path);
}
