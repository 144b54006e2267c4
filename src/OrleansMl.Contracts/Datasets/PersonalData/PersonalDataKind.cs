namespace OrleansMl.Contracts.Datasets.PersonalData;

/// <summary>A kind of personal data that imports recognize.</summary>
[GenerateSerializer]
[Alias("oml.PersonalDataKind")]
public enum PersonalDataKind
{
    /// <summary>An email address.</summary>
    Email = 0,

    /// <summary>A phone number.</summary>
    Phone = 1,

    /// <summary>An international bank account number with a valid checksum.</summary>
    Iban = 2,

    /// <summary>A payment card number with a valid checksum.</summary>
    CardNumber = 3,

    /// <summary>An IPv4 or IPv6 address.</summary>
    IpAddress = 4,

    /// <summary>A government-issued ID number of a person, such as a social security number.</summary>
    NationalId = 5,

    /// <summary>A person's name.</summary>
    Name = 6,

    /// <summary>A street address.</summary>
    Address = 7,

    /// <summary>A date of birth.</summary>
    BirthDate = 8,
}
