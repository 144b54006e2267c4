namespace OrleansMl.Core.Privacy;

/// <summary>Adds up what rounds with noise tell about one device. Immutable: an open question ("what if another round?") costs nothing to drop.</summary>
public interface IPrivacyAccountant
{
    /// <summary>The accountant after more rounds.</summary>
    /// <param name="noise">The noise's deviation as multiple of the largest contribution; 0: none, and no privacy.</param>
    /// <param name="rate">Each device's own chance to be in a round, above 0; 1 when cohorts aren't drawn by independent chances.</param>
    /// <param name="steps">How many such rounds, from 0.</param>
    /// <exception cref="ArgumentOutOfRangeException">A number is outside its range.</exception>
    IPrivacyAccountant Add(double noise, double rate, long steps);

    /// <summary>The ε for which all rounds together are (ε, δ)-differentially private, for a device more or less; infinite without noise.</summary>
    /// <param name="delta">Above 0, below 1.</param>
    double Epsilon(double delta);
}
